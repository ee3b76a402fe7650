package offline

import (
	"errors"
	"fmt"
	"io"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/memorylimit"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
)

// aggregateJob is one aggregate to make.
type aggregateJob struct {
	Set     *aggregate.Set
	ChainID uint64 // of the set
	Device  *device.CPU
	// Loose applies to the proof files that are added, but not to the children of bundles.
	Loose bool
	Seal  bool
	Hash  merkle.Kind // of the seal
	// Memory is the value of --memory-limit. Notes gets the reason for a slower plan.
	Memory cli.ByteSize
	Notes  io.Writer
	// Progress is told what the job is doing.
	Progress func(string)

	// These lists have one entry for each input.
	inputs []aggregate.Input
	names  []string
	files  [][]byte
}

// checkAggregateInput refuses a file that can be no input, by its first bytes.
func checkAggregateInput(head []byte) error {
	if bundle.Is(head) || aggregate.Is(head) {
		return nil
	}
	return container.CheckHeader(head)
}

// Add appends a proof file, an aggregate, or the children of a bundle. Errors begin with the name.
func (j *aggregateJob) Add(name string, file []byte) error {
	if !bundle.Is(file) {
		return j.add(name, file, j.Loose)
	}
	children, err := bundle.Decode(file)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for i, child := range children {
		if err := j.add(fmt.Sprintf("%s: child %d", name, i+1), child, false); err != nil {
			return err
		}
	}
	return nil
}

func (j *aggregateJob) add(name string, file []byte, loose bool) (err error) {
	var in aggregate.Input
	if aggregate.Is(file) {
		in.Aggregate, err = aggregate.Decode(file)
	} else {
		in.Loose = loose
		in.Leaf, err = container.Decode(file)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	j.inputs, j.names, j.files = append(j.inputs, in), append(j.names, name), append(j.files, file)
	return nil
}

// Run returns the aggregate and the number of nodes that it has proved. It checks all links and
// verifies all inputs before it proves the first node.
func (j *aggregateJob) Run() (file []byte, nodes int, err error) {
	plan, err := j.Set.Plan(j.inputs)
	if err != nil {
		return nil, 0, j.nameInput(err)
	}
	if j.Seal {
		plan.Seal(j.Hash)
	}
	prover := aggregate.NewProver(j.Set)
	defer prover.Release()
	if err := j.limitMemory(prover, plan.Nodes); err != nil {
		return nil, 0, err
	}
	for i, in := range j.inputs {
		if in.Leaf != nil {
			err = j.Set.VerifyLeaf(in.Leaf)
		} else {
			_, err = j.Set.VerifyNode(j.files[i])
		}
		if err != nil {
			return nil, 0, fmt.Errorf("%s: %w", j.names[i], err)
		}
	}
	file, err = prover.Run(plan, func(input int) ([]byte, error) { return j.files[input], nil },
		stark.Options{Device: j.Device, Plan: shard.DefaultPlan()},
		func(node int) {
			j.Progress(fmt.Sprintf("proving node %d of %d: %s", node+1, len(plan.Nodes), plan.Nodes[node].Program))
		})
	return file, len(plan.Nodes), j.nameInput(err)
}

// limitMemory gives the prover its limit. If any node cannot fit, it refuses the job before the first node is proved.
func (j *aggregateJob) limitMemory(p *aggregate.Prover, nodes []aggregate.Node) error {
	if len(nodes) == 0 {
		return nil
	}
	for _, file := range j.files {
		p.OtherBytes += int64(len(file))
	}
	plans := j.largestPlans(nodes, p.OtherBytes)
	chosen, err := memorylimit.ChoosePlan(plans, j.Memory, p.OtherBytes, j.Notes)
	if err != nil {
		return err
	}
	p.MemoryLimit = memorylimit.Effective(chosen, j.Memory)
	if machineIsShort := chosen.Mode != plans.Choose(int64(j.Memory)).Mode; machineIsShort {
		p.MemoryLimit = engine.Mebibytes(chosen.Footprint.Peak) << 20
	}
	return nil
}

// largestPlans returns the plans of the node whose leanest plan needs the most memory.
func (j *aggregateJob) largestPlans(nodes []aggregate.Node, otherBytes int64) (largest engine.ProvingPlans) {
	planned := map[string]bool{}
	for _, n := range nodes {
		if planned[n.Program] {
			continue
		}
		planned[n.Program] = true
		dims := j.Set.ProgramDimensions(n.Program, j.Device.Workers())
		dims.OtherBytes += otherBytes
		plans := dims.Plans(engine.Mode{})
		if largest == nil || plans.Smallest().Footprint.Peak > largest.Smallest().Footprint.Peak {
			largest = plans
		}
	}
	return largest
}

// nameInput replaces the number of the input that an error blames by the input's name.
func (j *aggregateJob) nameInput(err error) error {
	if bad, ok := errors.AsType[*bundle.ChildError](err); ok {
		return fmt.Errorf("%s: %w%s", j.names[bad.Child-1], bad.Err, chainHint(j.files[bad.Child-1], j.ChainID))
	}
	return err
}
