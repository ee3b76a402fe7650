package main

import "testing"

func TestProofRefusesTooManyLayers(t *testing.T) {
	proveBounds(maxLayers)
	defer func() {
		if recover() == nil {
			t.Error("one more layer passes the proof, although its limbs may reach 2^51")
		}
	}()
	proveBounds(maxLayers + 1)
}
