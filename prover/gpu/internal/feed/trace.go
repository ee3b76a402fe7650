package feed

import (
	"fmt"
	"strings"
)

// Call is a call of the driver.
type Call struct {
	Kind   string // the word in the trace, such as "launch" or "wait"
	ID     int    // of the operation that the call queues; 0 if it queues none
	Stream int
	Awaits int // the operation for which the stream or the host waits
	Bytes  int64
	Kernel string
	Work   Work
}

// Work is what the threads of a launch have done.
type Work struct {
	Instructions int64
	// Loaded and Stored are bytes of global memory. A load from an address that is the same for every
	// column, such as that of a twiddle factor, counts for only one column.
	Loaded, Stored int64
}

// Blocks reports whether the host may wait during the call. That is so for every call of the driver that queues nothing.
func (c Call) Blocks() bool { return c.ID == 0 }

// Parse reads a trace, in which every launch must have run.
func Parse(trace string) ([]Call, error) {
	var calls []Call
	launches := map[int]int{} // indexes of the launches that have not run, by ID
	for line := range strings.Lines(trace) {
		var c Call
		var hostTime, columns, longest, common int64
		r := strings.NewReader(line)
		_, err := fmt.Fscan(r, &hostTime, &c.Kind)
		fields, known := map[string][]any{
			"launch": {&c.ID, &c.Stream, &c.Kernel},
			"up":     {&c.ID, &c.Stream, &c.Bytes},
			"down":   {&c.ID, &c.Stream, &c.Bytes},
			"await":  {&c.ID, &c.Stream, &c.Awaits},
			"ran":    {&c.ID, &columns, &c.Work.Instructions, &longest, &c.Work.Loaded, &common, &c.Work.Stored},
			"wait":   {&c.Awaits},
			"sync":   {}, "alloc": {&c.Bytes}, "free": {&c.Bytes}, "pin": {&c.Bytes}, "unpin": {&c.Bytes}, "module": {&c.Bytes},
		}[c.Kind]
		if err == nil {
			_, err = fmt.Fscanln(r, fields...)
		}
		at, launched := launches[c.ID]
		switch {
		case err != nil || !known || c.Kind == "ran" && (!launched || columns < 1):
			return nil, fmt.Errorf("feed: invalid line in the trace: %q", line)
		case c.Kind == "ran":
			c.Work.Loaded += common / columns
			calls[at].Work = c.Work
			delete(launches, c.ID)
			continue
		case c.Kind == "launch":
			launches[c.ID] = len(calls)
		}
		calls = append(calls, c)
	}
	if len(launches) > 0 {
		return nil, fmt.Errorf("feed: %d launches have not run, because the host never waited for them", len(launches))
	}
	return calls, nil
}

// Counts are the totals of a trace.
type Counts struct {
	Blocking, Allocations, Launches int
	Instructions                    int64
	UpBytes, DownBytes              int64
	KernelBytes                     int64 // loaded and stored by the chosen kernels
}

// Count adds up a trace. chosen has the names of the kernels whose traffic counts.
func Count(calls []Call, chosen map[string]bool) (n Counts) {
	for _, c := range calls {
		if c.Blocks() {
			n.Blocking++
		}
		switch c.Kind {
		case "alloc", "pin":
			n.Allocations++
		case "up":
			n.UpBytes += c.Bytes
		case "down":
			n.DownBytes += c.Bytes
		case "launch":
			n.Instructions += c.Work.Instructions
			if n.Launches++; chosen[c.Kernel] {
				n.KernelBytes += c.Work.Loaded + c.Work.Stored
			}
		}
	}
	return n
}
