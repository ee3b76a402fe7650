package circuittest

import (
	"maps"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Answer makes the tables limbs and range8 anew, from what the others ask. A false question
// gets no answer, so that it is left over where it was asked.
func Answer(c *air.Circuit, traces []matrix.Matrix, publics [][]field.Elem) (err error) {
	const limbs, range8 = "limbs", "range8" // tables, and their buses
	others := &air.Circuit{Name: c.Name, Field: c.Field}
	var left []matrix.Matrix
	var values [][]field.Elem
	places := map[string]int{}
	for i := range c.Tables {
		t := &c.Tables[i]
		places[t.Name] = i
		if t.Name != limbs && t.Name != range8 {
			others.Tables, left, values = append(others.Tables, *t), append(left, traces[i]), append(values, publics[i])
		}
	}
	asked := Inspect(others, left, values).Unbalanced
	var integers integer.Recorder
	var bytes gadget.Bytes
	each(c.Field, asked[limbs], func(question []field.Elem) {
		if !slices.ContainsFunc(question, func(v field.Elem) bool { return c.Field.Uint(v) >= 1<<gadget.LimbBits }) {
			integers.Ask(question...)
		}
	})
	each(c.Field, asked[range8], func(question []field.Elem) { bytes.Ask(question[0]) })
	at := places[limbs]
	if traces[at], err = integers.Trace(ntt.Log(traces[at].Height()), &bytes); err == nil {
		traces[places[range8]] = bytes.Trace()
	}
	return err
}

// each visits messages, each as often as it was sent.
func each(f *field.Field, sent excess, visit func(message []field.Elem)) {
	for _, m := range slices.Sorted(maps.Keys(sent)) {
		elems := make([]field.Elem, len(m)/field.WordBytes)
		for i := range elems {
			elems[i] = elem(m, i)
		}
		for range signed(f, sent[m]) {
			visit(elems)
		}
	}
}
