package registered

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/shapetest"
)

// deviceBytes is what a device predicts for itself under a plan. It knows the statement.
func deviceBytes(s *system.System, in *outline, p *engine.ClusterPlan, threads int) int64 {
	shape := dimensionsOf(s, in, threads, p.Key)
	shape.OtherBytes += overheadOf(s, in).bytes(threads)
	m := p.Mode
	if m.Split {
		m.LogShards = engine.MaxLogShards
	}
	if m.Split && m.Frugal {
		m.Blocks = 1
	}
	return shape.Footprint(m).Peak
}

// The log has neither the statement nor the mode of its figure. Every record of a job must still give plans that cover the
// device's own prediction, and a record of frugal mode must give exactly that prediction.
func TestPlansOfARecordCoverTheDevice(t *testing.T) {
	random := rand.New(rand.NewPCG(57, 1))
	for range 40 {
		sc := newScene(6)
		if random.IntN(3) == 0 {
			sc.hide()
		}
		sc.tables[0].Width, sc.fri.LogBlowup = 2+random.IntN(1<<random.IntN(11)), 2+random.IntN(3)
		s, heights := sc.system(), []int{8 + random.IntN(12)}
		periodic := air.Periodic{{make([]field.Elem, 1<<random.IntN(heights[0]))}}
		in := &outline{make([]byte, random.IntN(1<<20)), &verifier.Statement{LogHeights: heights, Periodic: periodic}, random.Int64N(1 << 28)}
		normal, frugal := plannedBytes(s, in, overheadOf(s, in))
		baseBytes := splitOf(s, in, overheadOf(s, in)).SeatBytes
		for _, r := range []Record{{in.witnessBytes, frugal, baseBytes}, {in.witnessBytes, normal, baseBytes}, {in.witnessBytes, normal, 0}} {
			plans := Plans(s, heights, r)
			for _, threads := range []int{1, 2, 7, 32} {
				for _, p := range plans {
					planned, need := p.BytesWith(threads)+p.AllBlocksBytes, deviceBytes(s, in, &p, threads)
					loose := r.MemoryBytes == frugal && p.Mode == engine.Mode{Frugal: true} && planned != engine.Mebibytes(need)<<20
					if planned < need || loose {
						t.Fatalf("%+v, %+v, %d threads: %d bytes are planned, and %d are needed", r, p.Mode, threads, planned, need)
					}
				}
				if least := engine.LeastBytes(plans, threads); least > engine.Mebibytes(r.MemoryBytes)<<20 {
					t.Fatalf("%+v, %d threads: the least plan needs %d bytes, which would strand an accepted job", r, threads, least)
				}
			}
		}
	}
}

func TestPlanOfAGPUHasItsExtension(t *testing.T) {
	for _, width := range []int{2, 100, 2000} {
		sc := newScene(6)
		sc.tables[0].Width = width
		s := sc.system()
		plans := Plans(s, []int{20}, Record{})
		p := plans[slices.IndexFunc(plans, func(p engine.ClusterPlan) bool { return p.Mode.GPU })]
		if extension := int64(field.WordBytes*width) << (20 + s.FRI.LogBlowup); p.GPUBytes < extension {
			t.Errorf("%d columns: %d bytes of the GPU for an extension of %d", width, p.GPUBytes, extension)
		}
	}
}

// Unlike the record in the log, a plan does not count the second NTT buffer beside the FRI codewords.
func TestMemberPlanOmitsTheSecondBuffer(t *testing.T) {
	const secondBufferBytes = 16 << 20 // 16 columns of 2^18 rows
	c := shapetest.Copy{LogRows: 18, Width: 60, LogBlowup: 3}
	s := c.Body(t)
	job := must(Estimate(s, definition.EncodeStatement(c.Statement())))
	members := slices.DeleteFunc(Plans(s, []int{c.LogRows}, job.Record()), func(p engine.ClusterPlan) bool {
		return p.Mode != engine.Mode{Split: true}
	})
	if len(members) != 1 {
		t.Fatalf("the plans for a member are %+v, want one", members)
	}
	// This circuit's codewords and FRI trees cover only a part of the buffer.
	saved := job.Split.SeatBytes - members[0].BytesWith(1)
	if saved <= 0 || saved > secondBufferBytes {
		t.Errorf("the plan saves %d bytes, want a part of the buffer's %d", saved, secondBufferBytes)
	}
}

// Each outline differs from the first in one size, and must get its own prediction.
func TestJobsShareOnlyThePredictionsOfTheirShape(t *testing.T) {
	outlineOf := func(logHeight, period, statementBytes int, witnessBytes int64) *outline {
		st := &verifier.Statement{LogHeights: []int{logHeight}, Periodic: air.Periodic{{make([]field.Elem, period)}}}
		return &outline{make([]byte, statementBytes), st, witnessBytes}
	}
	for _, width := range []int{2, 200} {
		sc := newScene(6)
		sc.tables[0].Width = width
		s := sc.system()
		for i, in := range []*outline{
			outlineOf(16, 2, 100, 1<<20), outlineOf(17, 2, 100, 1<<20), outlineOf(16, 1<<16, 100, 1<<20),
			outlineOf(16, 2, 1<<20, 1<<20), outlineOf(16, 2, 100, 1<<24),
		} {
			_, job, err := prepare(s, in, &spec.Spec{Tenant: "acme"})
			if err != nil {
				t.Fatal(err)
			}
			if got, want := (demand{job.Cost.PeakBytes, job.FrugalBytes, job.Split}), demandOf(s, in); got != want {
				t.Errorf("width %d, outline %d: the demand is %+v, want %+v", width, i, got, want)
			}
			heights := in.statement.LogHeights
			bare := &outline{statement: &verifier.Statement{LogHeights: heights}, witnessBytes: in.witnessBytes}
			clear(Plans(s, heights, job.Record())[0].HostBytes) // A caller owns its list.
			if !reflect.DeepEqual(Plans(s, heights, job.Record()), computePlans(s, bare, job.Record())) {
				t.Errorf("width %d, outline %d: the plans differ from those that are computed anew", width, i)
			}
		}
	}
}

// Planning makes most allocations of a first job, so their number shows whether a later job is planned again.
func TestAShapeIsPlannedOnce(t *testing.T) {
	task := newScene(3).blobs().accept(t)
	in := must(readWitness(task.sys, task.witness))
	planning := testing.AllocsPerRun(1, func() { demandOf(task.sys, &in.outline) })
	later := testing.AllocsPerRun(10, func() {
		sp, job, err := Prepare(task.sys, "acme", task.witness)
		if err != nil {
			t.Fatal(err)
		}
		Plans(task.sys, sp.LogHeights, job.Record())
	})
	if later > planning/2 {
		t.Errorf("a later job makes %.0f allocations, and one prediction of its demand makes %.0f", later, planning)
	}
}
