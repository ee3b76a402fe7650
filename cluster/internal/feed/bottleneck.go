package feed

import "time"

const (
	// leastCost is the time in which a fast CPU compresses a chunk. A faster link, from about 2 Gbit/s, never gets compression.
	leastCost = 4 * time.Millisecond
	// The link counts as slow after slowWrites more slow writes than fast ones, so a pause of either end changes nothing.
	// A write of verySlowWrite counts twice, because such a link needs compression soon to keep the Pace.
	slowWrites    = 4
	verySlowWrite = time.Second
	// Before it measures the link again, a sender compresses for runFactor times what one chunk can save, but at most for longestRun.
	runFactor  = 32
	longestRun = 2 * time.Second
)

// bottleneck finds out whether the link or the compressor is the slower side of a feed. Only uncompressed chunks show
// the speed of the link, because the socket's buffer empties while the sender compresses.
type bottleneck struct {
	cost  time.Duration // of compressing a chunk
	link  time.Duration // of writing an uncompressed chunk, when the link was last found slow
	spent time.Duration // on compression since then

	slow    int           // slow writes, less fast writes
	fastest time.Duration // of these slow writes
}

// isLink reports whether the next chunk should be compressed.
func (b *bottleneck) isLink() bool { return b.spent < min(runFactor*(b.link-b.cost), longestRun) }

// compressed records the time of an attempt to compress a chunk.
func (b *bottleneck) compressed(took time.Duration) {
	b.cost = max(took, (b.cost+took)/2)
	b.spent += took
}

// wrote records the time for writing an uncompressed chunk.
func (b *bottleneck) wrote(took time.Duration) {
	b.cost -= b.cost / 64 // One interrupted attempt must not end compression for good.
	if took <= max(b.cost, leastCost) {
		b.slow = max(b.slow-1, 0)
		b.link = 0
		return
	}
	if b.slow == 0 || took < b.fastest {
		b.fastest = took
	}
	b.slow++
	if took >= verySlowWrite {
		b.slow++
	}
	if b.slow >= slowWrites {
		*b = bottleneck{cost: b.cost, link: b.fastest}
	}
}
