package capacity

import (
	"cmp"
	"fmt"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/monitor/quantile"
)

// feedShare is the part of a stated link speed that a feed is assumed to reach.
const feedShare = 0.8

// largeTraceBytes is the size from which the transfer of attached traces dominates the recorded transit time of a job.
const largeTraceBytes = 16 << 20

// feed is the transfer of one job's traces to its device. The device cannot begin the proof before the transfer has
// ended, so the link limits a fast device, such as a GPU, long before its own speed does.
type feed struct {
	bytes uint64
	bits  float64 // This is the speed, in bits per second.
}

func (f feed) seconds() float64 { return 8 * float64(f.bytes) / f.bits }

// feedBitsOf returns the speed of the feed that a recorded attempt shows, or 0 if the attempt shows no speed.
func feedBitsOf(j *load.Job, a load.Attempt) float64 {
	if j.Split.AttachedBytes < largeTraceBytes || a.Transit == 0 {
		return 0
	}
	return 8 * float64(j.Split.AttachedBytes) / a.Transit.Duration().Seconds()
}

// medianFeedBits returns the median speed of the recorded feeds, or 0 if no attempt shows a speed.
func medianFeedBits(r *load.Recording) float64 {
	var speeds []float64
	for _, j := range r.Jobs {
		for _, a := range j.Attempts {
			if bits := feedBitsOf(&j, a); bits > 0 {
				speeds = append(speeds, bits)
			}
		}
	}
	if len(speeds) == 0 {
		return 0
	}
	return quantile.Of(speeds, 0.5)
}

// callerBits returns the bits per second at which attached traces reach a worker. A stated link comes first, and then
// the recorded feeds. Without both, the result is the best case of one connection.
func (m *measured) callerBits(statedLink float64) float64 {
	return min(cmp.Or(feedShare*statedLink, m.feedBits, connectionBitsMax), connectionBitsMax)
}

// addFeed adds the time of a feed to the device's time for the job kind with this number.
func (m *model) addFeed(number int, job jobKind, f feed) error {
	if f.bytes == 0 {
		return nil
	}
	t := &m.times[number]
	f.bits = 8 * m.host(job.cells, t.mean).Rate(f.bits/8)
	t.feed = f.seconds()
	t.source += fmt.Sprintf("; includes a feed of %.3g s", t.feed)
	if t.total() > proofMax.Seconds() {
		return refuse("the feed and the proof of one job would take more than two weeks: state a faster --link")
	}
	return nil
}

// feedOf returns the feed that a job of the job kind with this number needs.
func (s *study) feedOf(number int, job jobKind) feed {
	c, callerBits := s.Circuit, s.measured.callerBits(s.Link)
	switch {
	case c == nil || job != (jobKind{c.Key, c.Cells}):
		return feed{s.demand.attachedBytes[number], callerBits}
	case c.Attached:
		return feed{uint64(c.TraceBytes), callerBits}
	}
	// The worker downloads stored traces from the leader. The recorded delays cover only traces of the recorded size.
	stored := uint64(c.TraceBytes)
	return feed{stored - min(stored, s.measured.downloadBytes), 8 * s.limits().SplitBytes}
}

// feedNotes says which speed the feeds are assumed to have, and which kinds wait for them longer than they compute.
func (s *study) feedNotes(jobKinds []jobKind) (notes []string) {
	attached := false
	for number, job := range jobKinds {
		stored := s.Circuit != nil && !s.Circuit.Attached && job == jobKind{s.Circuit.Key, s.Circuit.Cells}
		attached = attached || !stored && s.feedOf(number, job).bytes > 0
	}
	switch {
	case !attached:
	case s.Link == 0 && s.measured.feedBits == 0:
		notes = append(notes, fmt.Sprintf("Attached traces are assumed to reach a worker at %.0f Gbit/s, which is the best case: "+
			"state the real speed with --link.", connectionBitsMax/1e9))
	case feedShare*s.Link > connectionBitsMax:
		notes = append(notes, fmt.Sprintf("One core encrypts a feed, so each feed is assumed to reach only %.0f Gbit/s.", connectionBitsMax/1e9))
	}
	for i, k := range s.Fleet.Kinds {
		for number, t := range s.models[i].times {
			if t.feed > t.mean {
				notes = append(notes, fmt.Sprintf("The network limits kind %s: the traces of %s take %.3g s to arrive, and their proof takes %.3g s. "+
					"The device is busy for at most %.0f %% of the time, so a faster device gains little.",
					k.Name, s.labels.of(jobKinds[number]), t.feed, t.mean, 100*t.mean/t.feed))
				break
			}
		}
	}
	return notes
}

// BusyLink returns the bits per second at which traces must arrive to keep a device busy, if one proof takes
// proofSeconds. It also reports whether one connection can reach that speed.
func (c *Circuit) BusyLink(proofSeconds float64) (bits float64, reachable bool) {
	bits = c.traceBits() / proofSeconds
	return bits, bits <= connectionBitsMax
}
