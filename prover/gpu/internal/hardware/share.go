package hardware

// TurnTimeoutMillis is the longest that a process should wait for its turn. Turns only improve the throughput, so a process
// that hangs or has a very large proof must not hold up the others.
const TurnTimeoutMillis = 100

// Share says that so many processes have opened the GPU. Between jobs, this one then keeps at
// most its SlotShare. A single job may take more than that, if the memory is free.
//
// The processes take turns at beginning a job, by takeTurn and the function that it returns.
func (c *GPU) Share(slots int, takeTurn func() (give func())) {
	c.slots, c.takeTurn = max(slots, 1), takeTurn
}

// TakeTurn returns the function that gives the turn back, or nil if the GPU is not shared.
func (c *GPU) TakeTurn() (give func()) {
	if c.takeTurn == nil {
		return nil
	}
	return c.takeTurn()
}
