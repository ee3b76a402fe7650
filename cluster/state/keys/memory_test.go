package keys

import (
	"bytes"
	"runtime"
	"testing"

	"rpp-node/cluster/test/extremes"
	"rpp-node/cluster/test/memorytable"
)

func TestLargestCircuitsFitTheirEstimateAndTheCache(t *testing.T) {
	memorytable.Check(t, "decoded circuits and verifying keys", systemsBytes+decodedBytes, systemsBytes+decodedBytes)
	check := func(c extremes.Case) {
		before := memorytable.LiveBytes()
		s, err := openBody(bytes.Clone(c.Body))
		if err != nil {
			t.Fatal(err)
		}
		held, estimate := memorytable.LiveBytes()-before, systemBytes(len(c.Body))
		if held > estimate || estimate > systemsBytes {
			t.Errorf("a body of %d KiB takes %d KiB, and counts as %d KiB: %s", len(c.Body)>>10, held>>10, estimate>>10, c.Shape)
		}
		runtime.KeepAlive(s)
		runtime.KeepAlive(c.Body)
	}
	check(extremes.MostChunks())
	for largest := range extremes.Corners() {
		check(largest)
		break
	}
}
