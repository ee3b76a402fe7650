package feed

import "time"

// GPUModel is a model of a GPU. Its rates are per second.
type GPUModel struct {
	Instructions       float64       // of all threads together
	ThreadInstructions float64       // of one thread
	MemoryBytes        float64       // to and from the GPU's memory
	CopyBytes          float64       // between pinned memory and the GPU, in each direction
	Start              time.Duration // added to each kernel and each copy
	Switch             time.Duration // idle time before a kernel of another process
	Call               time.Duration // the host's CPU time for each call of the driver
	Wake               time.Duration // from the end of an operation until the waiting host continues
}

// H200 models an NVIDIA H200: 132 multiprocessors with 96 integer lanes at 1.98 GHz, on PCIe 5.
// A fast GPU is the hardest to keep busy.
var H200 = GPUModel{
	Instructions: 132 * 96 * 1.98e9, ThreadInstructions: 1.98e9 / 4, MemoryBytes: 4e12, CopyBytes: 50e9,
	Start: 3 * time.Microsecond, Switch: 50 * time.Microsecond, Call: 4 * time.Microsecond, Wake: 30 * time.Microsecond,
}

// Time estimates how long the GPU takes for a launch or a copy.
//
// A kernel is limited by its instructions, by its longest thread, or by memory. Only as many bytes count as
// the kernel both loads and stores, because caches may serve the others. The estimate is meant to be too low
// rather than too high, since slow kernels would make the GPU look busy.
func (c GPUModel) Time(call Call) time.Duration {
	w := call.Work
	seconds := max(float64(w.Instructions)/c.Instructions, float64(w.Longest)/c.ThreadInstructions,
		float64(2*min(w.Loaded, w.Stored))/c.MemoryBytes, float64(call.Bytes)/c.CopyBytes)
	return c.Start + time.Duration(seconds*1e9)
}
