package child

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/registered"
	"rpp-node/prover/shapetest"
	"rpp-node/prover/testenv"
)

// All devices of a cluster have the same kind of key for a circuit, so a device cannot meet the limit that the other entry points
// meet with a leaner key. It must decline the job within that limit, and prove within the least demand that the leader records.
func TestWideKeyMemoryGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	shape := shapetest.WideKey
	s := shape.System(t)
	driver.NewDividedKey(s, nil).Release() // for the commitment
	var traces bytes.Buffer
	must(0, definition.WriteTraces(&traces, []matrix.Matrix{shape.Trace()}))
	statement := definition.EncodeStatement(shape.Statement())
	demand := driver.Mebibytes(must(registered.Estimate(s, statement)).FrugalBytes) << 20
	for _, limit := range []int64{shapetest.WideKeyLimit, demand} {
		r := open(t, func(o *Options) { o.MemoryBytes, o.Env = limit, append(o.Env, fmt.Sprint(limitVariable, "=", limit)) })
		task := seatInFile(t, registeredTask(t, s, statement, traces.Bytes()), device.Whole, nil) // as a worker passes a witness of this size
		task.Links = nil
		result, err := r.Run(t.Context(), task, nil)
		if limit < demand {
			if e, ok := errors.AsType[*device.Error](err); !ok || e.Outcome != device.Declined {
				t.Errorf("under %d MiB: %v, want a device that declines", limit>>20, err)
			}
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		fmt.Printf("worker-memory limit=%dMiB peak=%dMiB\n", limit>>20, result.Usage.PeakBytes>>20)
		if result.Usage.PeakBytes > uint64(limit) {
			t.Error("the device has exceeded its limit")
		}
	}
}
