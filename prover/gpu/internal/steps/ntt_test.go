//width:both

package steps

import (
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

// Each height has its own passes and windows. At full size, the test goes up to the first height with three passes.
func TestNTT(t *testing.T) {
	d, top := open(t), tileBits+5
	if testenv.FullSize(t) && testenv.InGate() {
		top = 2*tileBits - sectorBits + 1
	}
	for log := range top + 1 {
		must(t, d.checkNTT(field.Fields[0], nttCase{log, max(0, min(log%4, 16-log)), sectorBits, true}))
		if log%3 == 1 {
			must(t, d.checkNTT(field.Fields[len(field.Fields)-1], nttCase{log, 0, sectorBits, false}))
		}
	}
}
