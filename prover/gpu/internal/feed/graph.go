package feed

import (
	"time"

	"rpp-node/prover/platform/span"
)

// Proof is what the host and the GPU do for one proof.
type Proof struct {
	Host span.Task
	// Ends has, for each step of Host, the host's CPU time at which its serial part ended.
	Ends  []time.Duration
	Calls []Call
}

// Scaled returns the proof on a host that needs factor times as long for each task.
func (p Proof) Scaled(factor float64) Proof {
	scale := func(d time.Duration) time.Duration { return time.Duration(float64(d) * factor) }
	scaled := Proof{Host: scaleTask(p.Host, scale)}
	for _, end := range p.Ends {
		scaled.Ends = append(scaled.Ends, scale(end))
	}
	for _, c := range p.Calls {
		c.At = scale(c.At)
		scaled.Calls = append(scaled.Calls, c)
	}
	return scaled
}

func scaleTask(task span.Task, scale func(time.Duration) time.Duration) span.Task {
	scaled := make(span.Task, len(task))
	for i, step := range task {
		scaled[i].Serial = scale(step.Serial)
		for _, inner := range step.Loop {
			scaled[i].Loop = append(scaled[i].Loop, scaleTask(inner, scale))
		}
	}
	return scaled
}

// A resource does one activity at a time, except that there are several cores and any number of delays.
type resource int

const (
	delay resource = iota
	core
	kernels
	uploads
	downloads
	turn // stays taken after its activity, until an activity that gives it back has ended
	resourceCount
)

var engines = map[string]resource{"launch": kernels, "up": uploads, "down": downloads}

// An activity can begin when all activities that list it in next have ended.
type activity struct {
	resource resource
	time     time.Duration
	waits    int
	gives    bool // the turn
	next     []int
}

// graph is the activities of a proof. The first precedes all others, and the last follows all others.
type graph []activity

func (g *graph) add(r resource, d time.Duration, after ...int) int {
	for _, a := range after {
		(*g)[a].next = append((*g)[a].next, len(*g))
	}
	*g = append(*g, activity{resource: r, time: d, waits: len(after)})
	return len(*g) - 1
}

// loop adds the tasks of a parallel loop, and returns the activity that ends it.
func (g *graph) loop(tasks []span.Task, after int) int {
	if len(tasks) == 0 {
		return after
	}
	after = g.add(core, span.LoopCost, after)
	ends := make([]int, len(tasks))
	for i, task := range tasks {
		ends[i] = after
		for _, s := range task {
			ends[i] = g.loop(s.Loop, g.add(core, s.Serial, ends[i]))
		}
	}
	return g.add(delay, 0, ends...)
}

// graph places each call in the serial part of the host's work in which it was made. A call from within a
// parallel loop is placed after the loop.
func (p Proof) graph(gpu GPUModel) graph {
	var g graph
	host, calls := g.add(delay, 0), p.Calls
	operations, streams := map[int]int{}, map[int]int{} // activities; what is missing is the first activity
	everything := func() []int {
		all := []int{host}
		for _, latest := range streams {
			all = append(all, latest)
		}
		return all
	}
	for i, s := range p.Host {
		left := s.Serial
		for ; len(calls) > 0 && (calls[0].At <= p.Ends[i] || i == len(p.Host)-1); calls = calls[1:] {
			c := calls[0]
			before := min(max(left-(p.Ends[i]-c.At), 0), left)
			host, left = g.add(core, before+gpu.Call, host), left-before
			switch {
			case c.Kind == TakeTurn:
				host = g.add(delay, gpu.Wake, g.add(turn, 0, host))
			case c.Kind == GiveTurn:
				g[host].gives = true
			case c.Kind == "wait":
				host = g.add(delay, gpu.Wake, host, operations[c.Awaits])
			case c.Blocks():
				host = g.add(delay, gpu.Wake, everything()...)
			case c.Kind == "await":
				streams[c.Stream] = g.add(delay, 0, host, streams[c.Stream], operations[c.Awaits])
			default:
				streams[c.Stream] = g.add(engines[c.Kind], gpu.Time(c), host, streams[c.Stream])
			}
			if c.ID != 0 {
				operations[c.ID] = streams[c.Stream]
			}
		}
		host = g.loop(s.Loop, g.add(core, left, host))
	}
	g.add(delay, 0, everything()...)
	return g
}
