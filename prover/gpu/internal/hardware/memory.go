package hardware

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"rpp-node/prover/gpu/internal/driver"
)

// pool keeps buffers for the next job, because allocating and freeing make the host wait for the GPU.
type pool struct {
	live                 map[driver.Buffer]int     // their words
	idle                 map[int][]driver.Buffer   // by words
	busy                 map[driver.Buffer]bool    // freed since the last wait or fence, so an upload could overtake a kernel that uses them
	unwiped              map[driver.Buffer]bool    // allocated by a job since they were last overwritten
	Residents            map[ResidentKey]*Resident // those that no job has claimed
	claimed              map[ResidentKey]*Resident // those that the job has found or made
	LiveBytes, IdleBytes int64                     // IdleBytes includes the Residents

	slots         int   // the number of processes that share the GPU
	capacityBytes int64 // the pool frees its idle buffers rather than grow beyond so many bytes
}

func newPool(capacityBytes int64) pool {
	return pool{
		live: map[driver.Buffer]int{}, idle: map[int][]driver.Buffer{}, busy: map[driver.Buffer]bool{}, unwiped: map[driver.Buffer]bool{},
		Residents: map[ResidentKey]*Resident{}, claimed: map[ResidentKey]*Resident{}, slots: 1, capacityBytes: capacityBytes,
	}
}

const (
	// PageWords divides the size of every buffer, so that small ones are alike.
	PageWords = 1 << 10
	// spareBytes of the free memory are left to the driver, for kernels that it has yet to load.
	spareBytes = 16 << 20
	// contextBytes estimates the memory that the driver takes for each further process.
	contextBytes = 512 << 20
)

// UsableBytes is the memory that jobs may take on a GPU that nobody else uses. It leaves out what the driver needs for
// its context and the kernels, and is small enough for gpu.Admits to keep each commitment within one buffer.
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

// OwnShare is the most that the pool keeps between jobs.
func (c *GPU) OwnShare() int64 { return SlotShare(c.Info, c.slots) }

// available returns an upper bound on the bytes that the driver can still give. For an integrated GPU, CUDA
// counts cached files as used, although the operating system drops them on demand.
func (c *GPU) available() (int64, error) {
	free, err := c.Driver.Available()
	if c.Integrated && c.HostAvailable != nil {
		free = max(free, c.HostAvailable())
	}
	return free, err
}

// Usable returns the memory that a job could take now, beside the other programs on the GPU.
func (c *GPU) Usable() (int64, error) {
	free, err := c.available()
	return max(min(UsableBytes(c.Info), c.LiveBytes+c.IdleBytes+min(free, c.MemoryBytes)-spareBytes), 0), err
}

// Obtainable bounds the memory that a job could take now by what the pool holds and what is free. The result may be
// negative, and is the largest number if the driver fails.
func (c *GPU) Obtainable() int64 {
	free, err := c.available()
	if err != nil { // Plan reports the error.
		return math.MaxInt64
	}
	return c.LiveBytes + c.IdleBytes + min(free, c.MemoryBytes) - spareBytes
}

// Plan begins a job that needs so many bytes. It sets the memory capacity from what the pool holds and what is free now, and
// fails a job that cannot fit. Small jobs use little of the allowance that the need includes, so that need not be free.
func (c *GPU) Plan(need, allowance int64) {
	c.dropOrphans()
	free, err := c.available()
	held := c.LiveBytes + c.IdleBytes
	available := held + min(UsableBytes(c.Info)-held, free)
	c.capacityBytes = min(max(c.OwnShare(), need), held+min(UsableBytes(c.Info)-held, free-spareBytes))
	c.Counts.Predicted = max(c.Counts.Predicted, need)
	if err == nil && (need > UsableBytes(c.Info) || need-allowance > available) {
		err = fmt.Errorf("the proof needs %d MiB, but only %d MiB of %s are available", need>>20+1, available>>20, c.Name)
	}
	c.Err = cmp.Or(c.Err, err)
}

// Reclaim takes back all buffers of a job that has ended, except for its residents.
func (c *GPU) Reclaim() {
	c.leaveResidents()
	c.arrivals, c.Workers = nil, nil
	c.batch = batch{}
	c.Free(slices.Collect(maps.Keys(c.live))...)
	if c.IdleBytes > c.OwnShare() {
		c.freeIdle()
	}
}

// Alloc returns a buffer with anything in it. It lives until the job ends, unless it is freed.
func (c *GPU) Alloc(words int) (b driver.Buffer) {
	if c.in != nil && c.live[c.in.buffer] > BoxWords { // Footprint counts large constants only beside the buffers of their own launch
		c.Submit()
	}
	if c.Err != nil {
		return 0
	}
	words = Pieces(max(words, 1), PageWords) * PageWords
	bytes := 4 * int64(words)
	if idle := c.idle[words]; len(idle) > 0 {
		b, c.idle[words] = idle[len(idle)-1], idle[:len(idle)-1]
		c.IdleBytes -= bytes
	} else if b = c.grow(words); c.Err != nil {
		return 0
	}
	c.live[b], c.unwiped[b] = words, true
	c.LiveBytes += bytes
	c.Counts.PeakBytes = max(c.Counts.PeakBytes, c.LiveBytes)
	return b
}

// grow asks the driver for a buffer. The idle buffers are given back first if the pool would exceed its capacity.
// They are also given back if the driver refuses, because another program may have taken what was free.
func (c *GPU) grow(words int) (b driver.Buffer) {
	if c.IdleBytes > 0 && c.LiveBytes+c.IdleBytes+4*int64(words) > c.capacityBytes {
		c.freeIdle()
	}
	for c.Err == nil {
		var err error
		c.Counts.Waits++
		if b, err = c.Driver.Alloc(words); err == nil || c.IdleBytes == 0 {
			c.Err = err
			break
		}
		c.freeIdle()
	}
	return b
}

// Free takes buffers back. Kernels that still use them run before any that is given them next.
func (c *GPU) Free(buffers ...driver.Buffer) {
	for _, b := range buffers {
		if words, ok := c.live[b]; ok {
			delete(c.live, b)
			c.idle[words], c.busy[b] = append(c.idle[words], b), c.queued
			c.LiveBytes, c.IdleBytes = c.LiveBytes-4*int64(words), c.IdleBytes+4*int64(words)
		}
	}
}

// despiteFailure runs a function even if the job has failed, and keeps the first error.
func (c *GPU) despiteFailure(do func()) {
	before := c.Err
	c.Err = nil
	do()
	c.Err = cmp.Or(before, c.Err)
}

// wipeBuffer overwrites a whole buffer of the pool.
func (c *GPU) wipeBuffer(b driver.Buffer, words int) {
	c.words.wipe(wipeArgs{items: words / PageWords, columns: PageWords, to: b})
}

// wipeIdle overwrites the idle buffers, and waits until that is done.
func (c *GPU) wipeIdle() {
	c.beginWipe()
	c.despiteFailure(c.Drain)
}

// beginWipe queues the launches that overwrite the idle buffers.
func (c *GPU) beginWipe() {
	c.Submit()
	for words, idle := range c.idle {
		for _, b := range idle {
			if !c.unwiped[b] {
				continue
			}
			c.despiteFailure(func() {
				c.wipeBuffer(b, words)
				c.busy[b], c.unwiped[b] = true, c.Err != nil
			})
		}
	}
}

// freeIdle gives back the buffers that no job has, including residents. They are overwritten first, because a driver
// may hand them to another process as they are, with a witness in them.
func (c *GPU) freeIdle() {
	c.DropResidents()
	c.wipeIdle()
	for _, idle := range c.idle {
		for _, b := range idle {
			c.Counts.Waits++
			c.Err = cmp.Or(c.Err, c.Driver.Free(b))
			delete(c.unwiped, b)
		}
	}
	clear(c.idle)
	c.IdleBytes = 0
}

// Wipe overwrites the buffers that no job has, and the pinned memory of the host. All of it stays allocated
// for the next job. It spares twiddles and preprocessed columns, which depend on no witness. If the GPU fails
// meanwhile, the next job reports that.
func (c *GPU) Wipe() {
	c.dropOrphans()
	c.Submit()
	c.despiteFailure(c.Drain) // A job that has ended early may have left copies in the queue.
	c.beginWipe()
	if c.queued {
		c.despiteFailure(c.Flush)
	}
	c.wipeStaging()
	c.despiteFailure(c.Drain)
}

// Trim is Wipe, but spares nothing, and also gives that memory back.
func (c *GPU) Trim() {
	c.freeIdle()
	c.wipeStaging()
	c.unpin()
}
