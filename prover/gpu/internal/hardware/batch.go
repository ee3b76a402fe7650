package hardware

import (
	"fmt"

	"rpp-node/prover/gpu/internal/driver"
)

// A proof has hundreds of small inputs and results. A copy for each would interrupt the kernels as often, and
// the GPU would turn to another process each time. So one upload brings the constants of many launches, and one
// download fetches their results.

// BoxWords is the usual size of the two buffers of a batch. A launch that needs more gets a multiple.
const BoxWords = 1 << 18

// Constants are words that a kernel only reads (GIVEN in the kernel source). The launches of one batch share a copy of them.
type Constants struct {
	words []uint32
	box   *inbox // where they were last put
	at    int
}

// ConstantsOf returns constants with these words, which must not change while they are in use.
func ConstantsOf(words []uint32) *Constants { return &Constants{words: words} }

// inbox collects constants. The launches that read them, and all later launches, are held until it is uploaded.
type inbox struct {
	buffer driver.Buffer
	words  []uint32
	held   []call
}

// call is a launch with all its arguments.
type call struct {
	name            string
	kernel          driver.Kernel
	groups, columns int
	args            []driver.Arg
}

// outbox collects results, one after another.
type outbox struct {
	buffer  driver.Buffer
	used    int
	results [][]uint32
}

// batch is the inbox and the outbox that are being filled. Either is nil until a launch needs it.
type batch struct {
	in    *inbox
	out   *outbox
	spare []uint32 // the memory of the last inbox
}

// padded is the space that constants take. The interpreter loads four words at a time, which must be aligned.
func (c *Constants) padded() int { return 4 * Pieces(len(c.words), 4) }

// reserve allocates space for the constants and the results among the arguments of a launch.
func (c *GPU) reserve(args []Arg) {
	var all, missing, results int
	given := false
	for _, a := range args {
		if a.constants != nil {
			given = true
			all += a.constants.padded()
			if c.in == nil || a.constants.box != c.in {
				missing += a.constants.padded()
			}
		} else if len(a.result) > 0 {
			results += len(a.result) + a.unitWords - 1
		}
	}
	box := func(words int) driver.Buffer { return c.Alloc(BoxWords * Pieces(max(words, 1), BoxWords)) }
	if results > 0 && (c.out == nil || c.out.used+results > c.live[c.out.buffer]) {
		c.collect()
		c.out = &outbox{buffer: box(results)}
	}
	// The inbox comes second, because both collect and alloc may submit it.
	if given && (c.in == nil || len(c.in.words)+missing > c.live[c.in.buffer]) {
		c.Submit()
		c.in = &inbox{buffer: box(all), words: c.spare}
	}
}

// place puts constants into the inbox, unless they are there already, and returns their position.
func (in *inbox) place(c *Constants) int {
	if c.box != in {
		c.box, c.at = in, len(in.words)
		in.words = append(append(in.words, c.words...), make([]uint32, c.padded()-len(c.words))...)
	}
	return c.at
}

// place returns the position in the outbox from which a result will be downloaded. It is a multiple of the unit.
func (out *outbox) place(result []uint32, unitWords int) (at int) {
	at = unitWords * Pieces(out.used, unitWords)
	if at > out.used {
		out.results = append(out.results, make([]uint32, at-out.used))
	}
	out.used, out.results = at+len(result), append(out.results, result)
	return at
}

// enqueue gives a launch to the driver, or holds it if constants have yet to be uploaded.
func (c *GPU) enqueue(l call) {
	if c.in != nil {
		c.in.held = append(c.in.held, l)
	} else if c.Err == nil {
		c.Counts.Launches++
		if err := c.Driver.Launch(l.kernel, l.groups, l.columns, l.args); err != nil {
			c.Err = fmt.Errorf("kernel %s: %w", l.name, err)
		}
	}
}

// Submit uploads the inbox, and gives the held launches to the driver. It must precede every other copy.
func (c *GPU) Submit() {
	in := c.in
	if in == nil {
		return
	}
	c.send(in.buffer, ContiguousStrip(in.words))
	c.in, c.spare = nil, in.words[:0]
	for _, l := range in.held {
		c.enqueue(l)
	}
	c.Free(in.buffer)
}

// Flush submits all launches, and has the GPU begin them while the host goes on.
func (c *GPU) Flush() {
	c.Submit()
	if c.Err == nil {
		c.Err = c.Driver.Flush()
	}
}

// collect submits all launches, and downloads their results.
func (c *GPU) collect() {
	c.Submit()
	if out := c.out; out != nil {
		c.out = nil
		c.receive(out.buffer, 0, out.results...)
		c.Free(out.buffer)
	}
}
