package worker

import (
	"context"
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// New pages for a witness cost as much as receiving it. When a part has succeeded, the worker therefore overwrites the
// memory file of its witness with zeros, and keeps it as the device's spare file. The device's next witness is received
// straight into those pages.
//
// A spare file is not part of any job's predicted memory, so it exists only beside an idle device, and beside a part that
// is going to use it. The device's own idle buffers take at most half of its memory limit.

const (
	// A spare file takes at most 1/spareLimitDivisor of the device's memory limit. It serves a witness that leaves at most
	// 1/spareWasteDivisor of it unused.
	spareLimitDivisor = 4
	spareWasteDivisor = 4

	// A spare file is freed after spareRetention. Above spareRetainedBytesMax it stays only for largeSpareRetention,
	// because other programs on the machine may need the memory.
	spareRetention        = time.Minute
	largeSpareRetention   = 2 * time.Second
	spareRetainedBytesMax = 1 << 30
)

// recycleWitness makes a spare file from the witness of a part that has succeeded, or else frees it. The part must have left
// w.parts, and the caller must hold w.mu.
func (w *Worker) recycleWitness(p *part, s *spool) {
	d := p.Device
	if s == nil || s.file == nil {
		s.Close()
		return
	}
	capacity := s.file.size + s.file.padding
	isSmall := d.MemoryBytes == 0 || capacity <= d.MemoryBytes/spareLimitDivisor
	if !isSmall || !w.onlyAwaitsWitnessOf(d, capacity) {
		s.Close()
		return
	}
	s.stopReaders()
	w.goroutines.Go(func() { // Overwriting gigabytes is too slow to do while w.mu is held.
		file, err := s.file.recycle()
		if err == nil {
			w.keepSpareFile(d, file)
		}
	})
}

// keepSpareFile offers a file to the device's next part, and returns when the offer has ended.
func (w *Worker) keepSpareFile(d *workerstate.Device, file *memoryFile) {
	retention := spareRetention
	if file.size > spareRetainedBytesMax {
		retention = largeSpareRetention
	}
	ctx, cancel := context.WithTimeout(w.ctx, retention)
	defer cancel()
	spare := &spareFile{file: file, capacity: file.size}
	w.update(func() { w.spareFiles[d] = spare })
	w.await(ctx, func() bool { return w.spareFiles[d] != spare || !w.onlyAwaitsWitnessOf(d, spare.capacity) })
	w.mu.Lock()
	if w.spareFiles[d] == spare {
		delete(w.spareFiles, d)
	}
	taken := spare.taken
	w.mu.Unlock()
	if !taken {
		file.Close()
	}
}

// spareFile is a device's spare file. Worker.mu guards it.
type spareFile struct {
	file     *memoryFile
	capacity int64
	taken    bool // a part owns the file
}

// onlyAwaitsWitnessOf reports whether all parts of a device still wait for a witness that suits a spare file of the given
// capacity. The caller must hold w.mu.
func (w *Worker) onlyAwaitsWitnessOf(d *workerstate.Device, capacity int64) bool {
	for _, p := range w.parts {
		if p.Device == d && (p.inputs != nil || p.witness.spool != nil || !p.mayReceiveInto(capacity, p.witness.size)) {
			return false
		}
	}
	return true
}

// mayReceiveInto reports whether the part may receive a witness of the given size into a file of the given capacity.
func (p *part) mayReceiveInto(capacity, size int64) bool {
	unused := capacity - size
	fits := p.Device.MemoryBytes == 0 || p.PeakBytes()+unused <= p.Device.MemoryBytes
	return unused >= 0 && unused <= capacity/spareWasteDivisor && fits
}

// newWitnessSpool returns an empty spool for a part's witness. It is in the device's spare file, or else in a new file.
func (w *Worker) newWitnessSpool(p *part, size int64) (*spool, error) {
	var file *memoryFile
	w.update(func() {
		spare := w.spareFiles[p.Device]
		delete(w.spareFiles, p.Device)
		if spare != nil && p.mayReceiveInto(spare.capacity, size) {
			spare.taken, file = true, spare.file
		}
	})
	if file == nil {
		return newFileSpool(size)
	}
	file.shorten(size)
	return spoolIn(file), nil
}
