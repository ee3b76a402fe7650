package family

import (
	"errors"
	"reflect"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
)

// liar changes the traces of a witness the first times that they are made.
type liar struct {
	circuit.Witness
	change func(traces []matrix.Matrix)
	times  *int // left; always if nil
}

func (l liar) Traces() ([]matrix.Matrix, [][]field.Elem, error) {
	traces, publics, err := l.Witness.Traces()
	if err != nil || l.times != nil && *l.times == 0 {
		return traces, publics, err
	}
	if l.times != nil {
		*l.times--
	}
	l.change(traces)
	return traces, publics, err
}

// add adds 1 to a cell of the first row.
func add(table, column int) func([]matrix.Matrix) {
	return func(traces []matrix.Matrix) {
		v := &traces[table].Row(0)[column]
		*v = field.KoalaBear.Add(*v, field.KoalaBear.One())
	}
}

// TestBrokenCircuit changes one cell of each table: whoever asked must hear what the check
// of every row finds, though the prover noticed only that something is wrong. It must not
// have gone as far as the work that takes most of a proof's time.
func TestBrokenCircuit(t *testing.T) {
	f := small()
	c := f.keys.PK.Sys.Circuit
	p, err := Prepare(f.spec.Family, f.witness)
	if err != nil {
		t.Fatal(err)
	}
	honest := p.Witness
	constraints, buses := 0, 0
	for i := range c.Tables {
		for _, column := range []int{0, c.Tables[i].Width - 1} {
			p.Witness = liar{Witness: honest, change: add(i, column)}
			traces, publics, err := p.Witness.Traces()
			if err != nil {
				t.Fatal(err)
			}
			want := c.Check(traces, publics)
			engine.PutTraces(traces)
			if want == nil {
				continue // a free cell
			}
			var constraint *air.ConstraintError
			if errors.As(want, &constraint) {
				constraints++
			} else {
				buses++
			}
			memory.Trim()
			before, _ := memory.Mapped()
			o := onCPU
			o.Begin = func(s stark.Stage) {
				if s == stark.StageReduce {
					t.Errorf("table %s, column %d: the low-degree test has begun", c.Tables[i].Name, column)
				}
			}
			_, err = p.Prove(&f.keys, chain, o)
			var w *engine.InvalidWitness
			if !errors.As(err, &w) || !w.Broken || !reflect.DeepEqual(w.Err, want) {
				t.Errorf("table %s, column %d: %v, want %v", c.Tables[i].Name, column, err, want)
			}
			memory.Trim()
			if after, _ := memory.Mapped(); after > before {
				t.Errorf("table %s, column %d: %d bytes are still mapped", c.Tables[i].Name, column, after-before)
			}
		}
	}
	if constraints == 0 || buses == 0 {
		t.Errorf("%d broken constraints and %d broken buses tried", constraints, buses)
	}
}

// TestBrokenShape: sizes are looked at before anything relies on them.
func TestBrokenShape(t *testing.T) {
	f := small()
	p, err := Prepare(f.spec.Family, f.witness)
	if err != nil {
		t.Fatal(err)
	}
	honest := p.Witness
	last := len(f.keys.VK.Tables) - 1
	for name, change := range map[string]func(m *matrix.Matrix){
		"no rows":       func(m *matrix.Matrix) { m.Values = nil },
		"a row less":    func(m *matrix.Matrix) { m.Values = m.Values[:len(m.Values)-m.Width] },
		"a value less":  func(m *matrix.Matrix) { m.Values = m.Values[:len(m.Values)-1] },
		"a column more": func(m *matrix.Matrix) { m.Width++ },
	} {
		p.Witness = liar{Witness: honest, change: func(traces []matrix.Matrix) { change(&traces[last]) }}
		_, err := p.Prove(&f.keys, chain, onCPU)
		var w *engine.InvalidWitness
		if !errors.As(err, &w) || !w.Broken || !errors.Is(err, air.ErrWitness) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestFault: a machine that breaks the traces of a witness that is right does not blame the
// witness.
func TestFault(t *testing.T) {
	f := small()
	p, err := Prepare(f.spec.Family, f.witness)
	if err != nil {
		t.Fatal(err)
	}
	once := 1
	p.Witness = liar{Witness: p.Witness, change: add(0, 0), times: &once}
	_, err = p.Prove(&f.keys, chain, onCPU)
	var w *engine.InvalidWitness
	if !errors.Is(err, engine.ErrFault) || !errors.Is(err, stark.ErrContradiction) || errors.As(err, &w) {
		t.Errorf("%v, want a fault", err)
	}
	if _, err := p.Prove(&f.keys, chain, onCPU); err != nil {
		t.Errorf("the next attempt: %v", err)
	}
}
