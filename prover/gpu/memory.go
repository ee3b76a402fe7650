package gpu

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/gpu/internal/driver"
)

// pool keeps buffers for the next job, because allocating and freeing make the host wait for the GPU.
type pool struct {
	live                 map[driver.Buffer]int     // their words
	idle                 map[int][]driver.Buffer   // by words
	busy                 map[driver.Buffer]bool    // freed since the last wait or fence, so an upload could overtake a kernel that uses them
	unwiped              map[driver.Buffer]bool    // allocated by a job since they were last overwritten
	residents            map[residentKey]*resident // those that no job has claimed
	liveBytes, idleBytes int64                     // idleBytes includes these residents

	slots         int   // the number of Devices that share the GPU
	capacityBytes int64 // the pool frees its idle buffers rather than grow beyond so many bytes
}

func newPool(capacityBytes int64) pool {
	return pool{
		live: map[driver.Buffer]int{}, idle: map[int][]driver.Buffer{}, busy: map[driver.Buffer]bool{}, unwiped: map[driver.Buffer]bool{},
		residents: map[residentKey]*resident{}, slots: 1, capacityBytes: capacityBytes,
	}
}

const (
	// pageWords divides the size of every buffer, so that small ones are alike.
	pageWords = 1 << 10
	// spareBytes of the free memory are left to the driver, for kernels that it has yet to load.
	spareBytes = 16 << 20
	// contextBytes estimates the memory that the driver takes for each further process.
	contextBytes = 512 << 20
)

// UsableBytes is the memory that jobs may take on a GPU that nobody else uses. It leaves out what the driver needs for
// its context and the kernels, and is small enough for Admits to keep each commitment within one buffer.
func UsableBytes(i Info) int64 {
	return min(i.MemoryBytes-min(i.MemoryBytes/8, 1<<30), cmp.Or(2*i.BufferBytes, i.MemoryBytes))
}

// SlotUsableBytes is the largest footprint with which any job fits each of so many processes when all of them use the GPU.
// It is at most one of the driver's buffers, because one commitment can be nearly the whole footprint.
func SlotUsableBytes(i Info, slots int) int64 {
	return min(SlotShare(i, slots), cmp.Or(i.BufferBytes, i.MemoryBytes))
}

// SlotShare is the memory that each of so many processes may take when all of them use the GPU.
func SlotShare(i Info, slots int) int64 {
	n := int64(slots)
	return max(UsableBytes(i)-(n-1)*contextBytes, 0) / n
}

// share is the most that the pool keeps between jobs.
func (d *Device) share() int64 { return SlotShare(d.Info, d.slots) }

// available returns an upper bound on the bytes that the driver can still give. For an integrated GPU, CUDA
// counts cached files as used, although the operating system drops them on demand.
func (d *Device) available() (int64, error) {
	free, err := d.driver.Available()
	if d.Integrated && d.HostAvailable != nil {
		free = max(free, d.HostAvailable())
	}
	return free, err
}

// Usable returns the memory that a job could take now, beside the other programs on the GPU.
func (d *Device) Usable() (int64, error) {
	free, err := d.available()
	return max(min(UsableBytes(d.Info), d.liveBytes+d.idleBytes+min(free, d.MemoryBytes)-spareBytes), 0), err
}

// plan sets the memory capacity for a job with the given Footprint, from what the pool holds and what is free now. It fails
// a job that cannot fit. Small jobs use little of the Footprint's fixed allowances, so these need not be free.
func (d *Device) plan(need int64) {
	free, err := d.available()
	held := d.liveBytes + d.idleBytes
	available := held + min(UsableBytes(d.Info)-held, free)
	d.capacityBytes = min(max(d.share(), need), held+min(UsableBytes(d.Info)-held, free-spareBytes))
	d.usage.Predicted = max(d.usage.Predicted, need)
	if err == nil && (need > UsableBytes(d.Info) || need-gpusize.AllowanceBytes > available) {
		err = fmt.Errorf("the proof needs %d MiB, but only %d MiB of %s are available", need>>20+1, available>>20, d.Name)
	}
	d.err = cmp.Or(d.err, err)
}

// reclaim takes back all buffers of a job that has ended.
func (d *Device) reclaim() {
	d.batch = batch{}
	d.free(slices.Collect(maps.Keys(d.live))...)
	if d.idleBytes > d.share() {
		d.freeIdle()
	}
}

// alloc returns a buffer with anything in it. It lives until the job ends, unless it is freed.
func (d *Device) alloc(words int) (b driver.Buffer) {
	if d.in != nil && d.live[d.in.buffer] > boxWords { // Footprint counts large constants only beside the buffers of their own launch
		d.submit()
	}
	if d.err != nil {
		return 0
	}
	words = pieces(max(words, 1), pageWords) * pageWords
	bytes := 4 * int64(words)
	if idle := d.idle[words]; len(idle) > 0 {
		b, d.idle[words] = idle[len(idle)-1], idle[:len(idle)-1]
		d.idleBytes -= bytes
	} else if b = d.grow(words); d.err != nil {
		return 0
	}
	d.live[b], d.unwiped[b] = words, true
	d.liveBytes += bytes
	d.usage.PeakBytes = max(d.usage.PeakBytes, d.liveBytes)
	return b
}

// grow asks the driver for a buffer. The idle buffers are given back first if the pool would exceed its capacity.
// They are also given back if the driver refuses, because another program may have taken what was free.
func (d *Device) grow(words int) (b driver.Buffer) {
	if d.idleBytes > 0 && d.liveBytes+d.idleBytes+4*int64(words) > d.capacityBytes {
		d.freeIdle()
	}
	for d.err == nil {
		var err error
		d.usage.Waits++
		if b, err = d.driver.Alloc(words); err == nil || d.idleBytes == 0 {
			d.err = err
			break
		}
		d.freeIdle()
	}
	return b
}

// free takes buffers back. Kernels that still use them run before any that is given them next.
func (d *Device) free(buffers ...driver.Buffer) {
	for _, b := range buffers {
		if words, ok := d.live[b]; ok {
			delete(d.live, b)
			d.idle[words], d.busy[b] = append(d.idle[words], b), d.queued
			d.liveBytes, d.idleBytes = d.liveBytes-4*int64(words), d.idleBytes+4*int64(words)
		}
	}
}

// despiteFailure runs a function even if the job has failed, and keeps the first error.
func (d *Device) despiteFailure(do func()) {
	before := d.err
	d.err = nil
	do()
	d.err = cmp.Or(before, d.err)
}

// wipeBuffer overwrites a whole buffer of the pool.
func (d *Device) wipeBuffer(b driver.Buffer, words int) {
	d.wipe(view{buffer: b, down: 1, across: words / pageWords, height: words / pageWords, width: pageWords})
}

// wipeIdle overwrites the idle buffers, and waits until that is done.
func (d *Device) wipeIdle() {
	d.beginWipe()
	d.despiteFailure(d.drain)
}

// beginWipe queues the launches that overwrite the idle buffers.
func (d *Device) beginWipe() {
	d.submit()
	for words, idle := range d.idle {
		for _, b := range idle {
			if !d.unwiped[b] {
				continue
			}
			d.despiteFailure(func() {
				d.wipeBuffer(b, words)
				d.busy[b], d.unwiped[b] = true, d.err != nil
			})
		}
	}
}

// freeIdle gives back the buffers that no job has, including residents. They are overwritten first, because a driver
// may hand them to another process as they are, with a witness in them.
func (d *Device) freeIdle() {
	d.dropResidents()
	d.wipeIdle()
	for _, idle := range d.idle {
		for _, b := range idle {
			d.usage.Waits++
			d.err = cmp.Or(d.err, d.driver.Free(b))
			delete(d.unwiped, b)
		}
	}
	clear(d.idle)
	d.idleBytes = 0
}

// Wipe overwrites the buffers that no job has, and the pinned memory of the host. All of it stays allocated
// for the next job. It spares twiddles and preprocessed columns, which depend on no witness. If the GPU fails
// meanwhile, the next job reports that.
func (d *Device) Wipe() {
	d.dropOrphans()
	d.submit()
	d.despiteFailure(d.drain) // A job that has ended early may have left copies in the queue.
	if d.beginWipe(); d.queued {
		d.despiteFailure(d.flush)
	}
	d.wipeStaging()
	d.despiteFailure(d.drain)
}

// Trim is Wipe, but spares nothing, and also gives that memory back.
func (d *Device) Trim() {
	d.freeIdle()
	d.wipeStaging()
	d.unpin()
}

// Admits is the most that a proof may take on a processor, if it is to fit a GPU with that capacity, and a host
// that may have to finish it; 0 for a host without a bound.
func Admits(capacityBytes, host int64) int64 {
	return min(capacityBytes/2, cmp.Or(host/5*2, capacityBytes))
}
