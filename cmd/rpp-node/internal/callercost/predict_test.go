package callercost

import (
	"fmt"
	"testing"

	"rpp-node/prover/goldilocks/definition"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/shapetest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// shapeH returns shape H with so many preprocessed columns, of which its constraints read 70.
func shapeH(t *testing.T, logRows, columns int) Circuit {
	system := shapetest.H.WithLogRows(logRows).Body(t)
	system.Circuit.Tables[0].PrepWidth = columns
	s := must(usercircuit.Body(definition.EncodeBody(system)))
	st := must(s.ZeroStatement([]int{logRows}))
	return Of(s, st, must(s.Estimate(st.Encode())))
}

// The times are relative to a proof on the caller's own machine, with whichever set-up is faster there.
func TestPredictionsForShapeHOn16Workers(t *testing.T) {
	const localMS, share, link = 8290, 0.12, 8e9
	c, m := shapeH(t, 17, 70), Machine{Threads: 16, ProofMS: localMS}
	local := c.Locally(m, 0)
	first, later := min(local[0].First.MS, local[1].First.MS), min(local[0].Later.MS, local[1].Later.MS)
	var got string
	for _, f := range c.OnCluster(m, Cluster{Workers: 16, LatencyMS: share * localMS, LinkBits: link}) {
		got += fmt.Sprintf("%s set-up: first %.2f and %.1f GiB, later %.2f and %.1f GiB\n", f.SetUp.Label(),
			f.First.MS/first, float64(f.First.MemoryBytes)/(1<<30), f.Later.MS/later, float64(f.Later.MemoryBytes)/(1<<30))
	}
	const want = "Plonky3's set-up: first 0.44 and 3.2 GiB, later 0.20 and 3.0 GiB\n" +
		"light set-up: first 0.39 and 0.9 GiB, later 0.15 and 0.2 GiB\n"
	if got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestLaterProofWithAHandleCostsNothingForItsColumns(t *testing.T) {
	m, cluster := Machine{Threads: 4}, Cluster{Workers: 2, LatencyMS: 1000}
	c := shapeH(t, 15, 200)
	bare := Circuit{traceBytes: c.traceBytes, proofBytes: c.proofBytes}.OnCluster(m, cluster)
	if len(bare) != 1 || bare[0].SetUp != None || bare[0].First != bare[0].Later {
		t.Fatalf("without preprocessed columns: %+v", bare)
	}
	if light := c.OnCluster(m, cluster)[1]; light.Later != bare[0].Later || light.First.MS <= light.Later.MS {
		t.Errorf("the light set-up gives %+v, but a circuit without the columns gives %+v", light, bare[0])
	}
}

func TestUnknownProofTimeGivesOnlyMemory(t *testing.T) {
	c, m := shapeH(t, 10, 70), Machine{Threads: 1}
	for _, f := range append(c.Locally(m, 1<<30), c.OnCluster(m, Cluster{Workers: 1})...) {
		if f.First.MS != 0 || f.Later.MS != 0 || f.Later.MemoryBytes == 0 || f.First.MemoryBytes < f.Later.MemoryBytes {
			t.Errorf("got %+v", f)
		}
	}
}

// The peaks were measured for a recursion circuit with 200 preprocessed columns and the parameters of shape H, as the sum
// of the program and its engine. Its traces are somewhat wider than those of H.
func TestMemoryAgreesWithMeasurements(t *testing.T) {
	for logRows, measuredMiB := range map[int]int64{14: 956 + 140, 15: 1907 + 199} {
		got := shapeH(t, logRows, 200).OnCluster(Machine{Threads: 1}, Cluster{Workers: 2})[0].First.MemoryBytes >> 20
		if got < measuredMiB*9/10 || got > measuredMiB*11/10 {
			t.Errorf("2^%d rows with Plonky3's set-up: predicted %d MiB, measured %d MiB", logRows, got, measuredMiB)
		}
	}
}

// This light set-up was measured once, on two AVX2 cores. The program and its engine together took 368 MiB, and 0.68 of
// the CPU time of Plonky3's set-up.
func TestLightCommitmentAgreesWithMeasurements(t *testing.T) {
	c, m := shapeH(t, 15, 200), Machine{Threads: 1}
	light, plonky3 := c.ownPart(Light, m), c.ownPart(Plonky3, m)
	if memory, time := float64(light.setUpBytes>>20)/368, light.first.MS/plonky3.first.MS/0.68; min(memory, time) < 0.9 || max(memory, time) > 1.1 {
		t.Errorf("the predictions are %.2f of the measured memory, and %.2f of the measured ratio of times", memory, time)
	}
}

// With many threads, the serial check of the engine's tree would take longer than all of Plonky3's set-up.
func TestProgramCommitsByItselfWhereThatIsFaster(t *testing.T) {
	c := shapeH(t, 15, 70)
	for _, threads := range []int{1, 16, 256} {
		m := Machine{Threads: threads}
		light, plonky3 := c.ownPart(Light, m), c.ownPart(Plonky3, m)
		if light.first.MS >= plonky3.first.MS || light.setUpBytes < c.cosetBytes {
			t.Errorf("%d threads: the light set-up gives %+v, and Plonky3's %+v", threads, light, plonky3)
		}
	}
}
