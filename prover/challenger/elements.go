package challenger

import "rpp-node/prover/field"

// halfDegree is the number of coefficients in half of a field.E8.
const halfDegree = field.WideDegree / 2

// narrow returns the extension whose elements Transcript.SampleExt draws. For an extension of degree 8
// that is the extension of degree 4, so that two draws make one element.
func narrow(x *field.Ext) *field.Ext {
	if x.Wide() {
		return field.ExtOf(x.Base, halfDegree)
	}
	return x
}

// Absorb is Transcript.ObserveExt for either element type.
func Absorb[T field.Element](t Transcript, label string, v ...T) {
	if elements, ok := any(v).([]field.E); ok {
		t.ObserveExt(label, elements...)
	} else {
		t.Observe(label, field.Flatten(v)...)
	}
}

// Draw is Transcript.SampleExt for either element type.
func Draw[T field.Element](t Transcript, label string) (v T) {
	low := t.SampleExt(label)
	copy(field.Parts(&v), low[:])
	if len(v) == field.WideDegree {
		high := t.SampleExt(label)
		copy(field.Parts(&v)[halfDegree:], high[:])
	}
	return v
}
