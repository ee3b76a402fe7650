package challenger

import "rpp-node/prover/field"

// drawnDegree is the number of coefficients that Transcript.SampleExt draws. An element of a Wide
// extension takes several draws.
func drawnDegree(x *field.Ext) int {
	switch {
	case !x.Wide():
		return x.D
	case x.D%2 == 0:
		return x.D / 2
	}
	return 1
}

// AbsorbOver is Transcript.ObserveExt for the elements of any extension x.
func AbsorbOver[T field.Element](x *field.Ext, t Transcript, label string, v ...T) {
	if elements, ok := any(v).([]field.E); ok {
		t.ObserveExt(label, elements...)
		return
	}
	if x.D == field.Stride[T]() {
		t.Observe(label, field.Flatten(v)...)
		return
	}
	for i := range v {
		t.Observe(label, field.Parts(&v[i])[:x.D]...)
	}
}

// DrawOver is Transcript.SampleExt for the elements of any extension x.
func DrawOver[T field.Element](x *field.Ext, t Transcript, label string) (v T) {
	for at, n := 0, drawnDegree(x); at < x.D; at += n {
		part := t.SampleExt(label)
		copy(field.Parts(&v)[at:], part[:n])
	}
	return v
}
