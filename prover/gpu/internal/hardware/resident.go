package hardware

import "rpp-node/prover/gpu/internal/driver"

// Resident is data that depends on no witness, and stays on the GPU between jobs.
//
// While no job has claimed a resident, its bytes count as idle, and the pool frees it together with the idle
// buffers. Wipe spares it.
type Resident struct {
	Contents any                   // what the job that has made it needs to know of the buffers
	Buffers  map[driver.Buffer]int // their words
	Complete bool                  // the driver has been given all work that fills the buffers
}

// ResidentKey names a resident, and must be comparable.
type ResidentKey interface {
	// Orphaned reports that no job can ask for the resident again.
	Orphaned() bool
}

// Claim returns the contents of a resident for the job's use, or nil if the GPU does not have it. The claims must
// precede all allocations, which could free the residents.
func (c *GPU) Claim(key ResidentKey) (contents any) {
	kept := c.withdraw(key)
	if kept == nil {
		return nil
	}
	c.claimed[key] = kept
	c.Counts.PeakBytes = max(c.Counts.PeakBytes, c.LiveBytes)
	return kept.Contents
}

// Settle makes a resident of new buffers. It wipes them, because an earlier witness would otherwise stay in the rest of
// their last page. A job that ends before it has set Complete may drop launches, so it does not leave the resident behind.
func (c *GPU) Settle(key ResidentKey, contents any, buffers ...driver.Buffer) *Resident {
	kept := &Resident{Contents: contents, Buffers: map[driver.Buffer]int{}}
	c.claimed[key] = kept
	for _, b := range buffers {
		kept.Buffers[b] = c.live[b]
		c.wipeBuffer(b, c.live[b])
	}
	return kept
}

// leaveResidents keeps the job's residents for later jobs. After a failure it keeps none, because they may be wrong.
func (c *GPU) leaveResidents() {
	for key, kept := range c.claimed {
		if c.Err != nil || !kept.Complete {
			continue
		}
		c.Residents[key] = kept
		for b, words := range kept.Buffers {
			delete(c.live, b)
			c.LiveBytes, c.IdleBytes = c.LiveBytes-4*int64(words), c.IdleBytes+4*int64(words)
		}
	}
	clear(c.claimed)
}

// withdraw takes a resident out of the pool, and makes its buffers live. It returns nil if there is no such resident.
func (c *GPU) withdraw(key ResidentKey) *Resident {
	kept := c.Residents[key]
	if kept == nil {
		return nil
	}
	delete(c.Residents, key)
	for b, words := range kept.Buffers {
		c.live[b] = words
		c.LiveBytes, c.IdleBytes = c.LiveBytes+4*int64(words), c.IdleBytes-4*int64(words)
	}
	return kept
}

// drop turns a resident into idle buffers.
func (c *GPU) drop(key ResidentKey) {
	for b := range c.withdraw(key).Buffers {
		c.Free(b)
	}
}

// DropResidents drops all residents that no job has claimed.
func (c *GPU) DropResidents() {
	for key := range c.Residents {
		c.drop(key)
	}
}

// dropOrphans drops the residents that no job can ask for again.
func (c *GPU) dropOrphans() {
	for key := range c.Residents {
		if key.Orphaned() {
			c.drop(key)
		}
	}
}
