package steps

import (
	"fmt"
	"reflect"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// Check runs the known-answer test for a base field: it compares every step of small proofs with the CPU's
// result, for each extension of the field and each hash, and then the kernels that these proofs do not need.
// That also compiles the kernels. The error for a difference wraps shard.ErrWrong.
func (d *Device) Check(f *field.Field) error {
	err := d.checkField(f)
	d.passed[f] = err == nil
	return err
}

func (d *Device) checkField(f *field.Field) error {
	if err := d.Load(programsOver(f)...); err != nil {
		return err
	}
	for _, s := range checkedSchemes(f) {
		e, err := s.exam()
		if err == nil {
			err = d.examine(e)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	if err := d.checkBase(f); err != nil {
		return fmt.Errorf("%s: %w", f.Name(), err)
	}
	return nil
}

// CheckOnce is Check, unless the device has passed it for this field. Its work does not count as Usage.
func (d *Device) CheckOnce(f *field.Field) error {
	if d.passed[f] {
		return nil
	}
	return d.uncounted(func() error { return d.Check(f) })
}

// uncounted runs a known-answer test whose work does not count as Usage.
func (d *Device) uncounted(test func() error) error {
	defer func(before hardware.Usage) { d.Counts = before }(d.Counts)
	if err := test(); err != nil {
		return fmt.Errorf("the known-answer test of %s failed: %w", d.Name, err)
	}
	return nil
}

// exam is a small proof that needs every step. Its witness need not satisfy the constraints.
type exam struct {
	x            *field.Ext
	hash         merkle.Kind
	fri          fri.Params
	plan         shard.Plan
	logs, widths []int // by table; three columns at least
	draw         func() field.Elem
	protocol     *system.Protocol // of a user's circuit; nil for that of the built-in families
	degree       int              // of a further constraint of each even table, or 0
	smallStrips  bool             // if set, even small matrices are uploaded in strips
	loads        bool             // if set, its programs are compiled together, and not when they are first needed
}

// standardExam has an even plan with one of the hashes, so that a check covers both kinds of plans.
func standardExam(x *field.Ext, hash merkle.Kind) *exam {
	var words sequence
	return &exam{
		x: x, hash: hash, fri: fri.Params{LogBlowup: 2, MaxLogArity: 3, NumQueries: 4, QueryPoWBits: 8},
		plan: shard.Plan{LogShards: 2, LogCrown: 2, Even: hash == merkle.Keccak}, logs: []int{7, 5, 5, 2}, widths: []int{37, 3, 16, 5},
		draw: func() field.Elem { return words.element(x.Base) },
	}
}

func (e *exam) values(n int) []field.Elem {
	out := make([]field.Elem, n)
	for i := range out {
		out[i] = e.draw()
	}
	return out
}

// table has preprocessed columns and lookups by the bits of its number.
func (e *exam) table(i int) air.Table {
	b := air.NewBuilder(e.x.Base, fmt.Sprint("table", i), e.widths[i], 1)
	u, v, w := b.Main(0), b.Next(1), b.Main(e.widths[i]-1)
	if i&1 == 0 {
		b.SetPreprocessed(2, e.values(2<<e.logs[i]))
		w = w.Add(b.Prep(0)).Sub(b.PrepNext(1))
	}
	if i&2 == 0 {
		b.Send("bus", u, 1, v, w)
		b.Receive("bus", b.Const(1), 1, w, b.Public(0))
	}
	sum := u.AddConst(5)
	for _, c := range []air.Expr{
		sum.Square().Mul(sum), u, b.Public(0), v.Neg(), w.Square().Mul(w),
		b.First().Mul(u.Not()), b.Last().Mul(w.Scale(2)), b.Transition().Mul(v.Scale(7).Sub(u.Square())),
	} {
		b.AssertZero(c)
	}
	if e.degree > 0 && i&1 == 0 {
		power := v
		for range e.degree - 1 {
			power = power.Mul(w)
		}
		b.AssertZero(power)
	}
	return b.Table()
}

// set returns the key and the witness.
func (e *exam) set() (*stark.Key, *stark.Witness, error) {
	c, w := &air.Circuit{Name: "exam", Field: e.x.Base}, new(stark.Witness)
	for i, width := range e.widths {
		c.Tables, w.Publics = append(c.Tables, e.table(i)), append(w.Publics, e.values(1))
		w.Traces = append(w.Traces, matrix.Matrix{Width: width, Values: e.values(width << e.logs[i])})
	}
	if e.protocol != nil {
		return e.setUser(c, w)
	}
	s, err := system.New(c, e.x, e.hash, e.fri, nil)
	if err != nil {
		return nil, nil, err
	}
	return stark.NewKey(s, device.NewCPU(1)), w, nil
}

func (d *Device) examine(e *exam) error {
	k, w, err := e.set()
	if err != nil {
		return err
	}
	defer k.Release()
	if e.loads {
		if err := d.Load(programsOf(k.Sys)...); err != nil {
			return err
		}
	}
	d.DropResidents() // An exam computes its own twiddles, and leaves none that may be wrong.
	defer d.DropResidents()
	if e.smallStrips {
		defer d.smallStrips()()
	}
	if e.x.Wide() {
		return examineOver[field.EWide](d, k, w, e.plan)
	}
	return examineOver[field.E](d, k, w, e.plan)
}

func examineOver[T field.Element](d *Device, k *stark.Key, w *stark.Witness, plan shard.Plan) error {
	var x examiner[T]
	newRunner := func(j *shard.Job, own shard.ParticipantOf[T]) shard.RunnerOf[T] {
		x = examiner[T]{shard.NewInProcess(own), begin[T](d, j, w.Traces)}
		return x
	}
	_, err := stark.CoordinateOf(k, w, stark.Options{Device: device.NewCPU(1), Plan: plan, Force: true}, nil, newRunner)
	if x.candidate != nil {
		x.candidate.Release()
	}
	return err
}

// smallStrips makes the device divide even small matrices into strips and bands, until the returned function is called.
func (d *Device) smallStrips() (restore func()) {
	before := d.stripCells
	d.setStripCells(hardware.PageWords)
	return func() { d.setStripCells(before) }
}

func (d *Device) setStripCells(cells int) {
	d.stripCells, d.DoubleWords = cells, min(hardware.BlockWords, cells*field.ElemWords)
}

// examiner runs each step twice.
type examiner[T field.Element] struct {
	reference shard.RunnerOf[T]
	candidate *run[T]
}

func (x examiner[T]) RunStep(s *shard.StepOf[T]) ([]shard.ResultOf[T], error) {
	want, err := x.reference.RunStep(s)
	var together []int // The first shard is left out, so that the ranges have several sizes and offsets.
	for i := 1; i < len(want); i++ {
		together = append(together, i)
	}
	x.candidate.queue(s, together...)
	for i := range want {
		got, err := x.candidate.Do(s, i)
		if err != nil {
			return nil, err
		}
		if len(want[i].Digests) == 0 {
			want[i].Digests = nil
		}
		if !reflect.DeepEqual(got, want[i]) {
			return nil, fmt.Errorf("%w: the result of step %s differs from the result on the CPU", shard.ErrWrong, s.Kind)
		}
	}
	return want, err
}
