package gpu

import (
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
)

// A proof has hundreds of small inputs and results. A copy for each would interrupt the kernels as often, and
// the GPU would turn to another process each time. So one upload brings the constants of many launches, and one
// download fetches their results.

// boxWords is the usual size of the two buffers of a batch. A launch that needs more gets a multiple.
const boxWords = 1 << 18

// constants are an argument of a launch: words that the kernel only reads (GIVEN in the kernel source). The
// launches of one batch share a copy of them.
type constants struct {
	words []uint32
	box   *inbox // where they were last put
	at    int
}

// constantsOf returns an argument with these words, which must not change while it is in use.
func constantsOf(words []uint32) *constants { return &constants{words: words} }

// result is an argument of a launch, which the kernel fills (RESULT in the kernel source). The slice holds
// those words after the next wait.
type result []field.Elem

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
func (c *constants) padded() int { return 4 * pieces(len(c.words), 4) }

// reserve allocates space for the constants and the results among the arguments of a launch.
func (d *Device) reserve(args []any) {
	var all, missing, results int
	given := false
	for _, a := range args {
		switch a := a.(type) {
		case *constants:
			if all, given = all+a.padded(), true; a.box != d.in || d.in == nil {
				missing += a.padded()
			}
		case result:
			results += len(a)
		}
	}
	box := func(words int) driver.Buffer { return d.alloc(boxWords * pieces(max(words, 1), boxWords)) }
	if results > 0 && (d.out == nil || d.out.used+results > d.live[d.out.buffer]) {
		d.collect()
		d.out = &outbox{buffer: box(results)}
	}
	// The inbox comes second, because both collect and alloc may submit it.
	if given && (d.in == nil || len(d.in.words)+missing > d.live[d.in.buffer]) {
		d.submit()
		d.in = &inbox{buffer: box(all), words: d.spare}
	}
}

// place puts constants into the inbox, unless they are there already, and returns their position.
func (in *inbox) place(c *constants) int {
	if c.box != in {
		c.box, c.at = in, len(in.words)
		in.words = append(append(in.words, c.words...), make([]uint32, c.padded()-len(c.words))...)
	}
	return c.at
}

// place returns the position in the outbox from which a result will be downloaded.
func (out *outbox) place(r result) (at int) {
	at, out.used, out.results = out.used, out.used+len(r), append(out.results, field.Words(r))
	return at
}

// enqueue gives a launch to the driver, or holds it if constants have yet to be uploaded.
func (d *Device) enqueue(c call) {
	if d.in != nil {
		d.in.held = append(d.in.held, c)
	} else if d.err == nil {
		d.usage.Launches++
		if err := d.driver.Launch(c.kernel, c.groups, c.columns, c.args); err != nil {
			d.err = fmt.Errorf("kernel %s: %w", c.name, err)
		}
	}
}

// submit uploads the inbox, and gives the held launches to the driver. It must precede every other copy.
func (d *Device) submit() {
	in := d.in
	if in == nil {
		return
	}
	d.send(in.buffer, contiguousStrip(in.words))
	d.in, d.spare = nil, in.words[:0]
	for _, c := range in.held {
		d.enqueue(c)
	}
	d.free(in.buffer)
}

// flush submits all launches, and has the GPU begin them while the host goes on.
func (d *Device) flush() {
	if d.submit(); d.err == nil {
		d.err = d.driver.Flush()
	}
}

// collect submits all launches, and downloads their results.
func (d *Device) collect() {
	d.submit()
	if out := d.out; out != nil {
		d.out = nil
		d.receive(out.buffer, 0, out.results...)
		d.free(out.buffer)
	}
}
