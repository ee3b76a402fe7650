package aggregate

import (
	"fmt"

	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/internal/wire"
	"rpp-node/prover/merkle"
)

// JobInput is a job whose proof is an input of an aggregate. The job need not have finished.
type JobInput struct {
	// Spec is that of a built-in family, of a node that is not a seal, or of an import.
	Spec *spec.Spec
	// Loose leaves the proof of a family out of the chain of that family.
	Loose bool
}

// Job is a node as a job of a cluster.
type Job struct {
	Kind Kind
	// Children are places in the list of all inputs followed by all jobs.
	Children []int
	Spec     *spec.Spec
	ID       spec.ID
}

// JobPlan is a Plan whose inputs and nodes are jobs.
type JobPlan struct {
	// Inputs is the number of inputs.
	Inputs int
	// Jobs lists each job after its children. Equal subtrees repeat an ID. The list is empty if the only
	// input is already the result.
	Jobs []Job
	// Root is the job whose proof is the result.
	Root spec.ID
	// Record is what the result states.
	Record Record
}

// PlanJobs is Plan for jobs. The argument seal names the Merkle hash of a seal, or is empty for none.
// The jobs' proofs have the same bytes as the nodes that Prover.Run makes from the inputs' proofs.
func (s *Set) PlanJobs(inputs []JobInput, seal string) (*JobPlan, error) {
	statements, err := statementsOf(inputs)
	if err != nil {
		return nil, err
	}
	plan, err := s.Plan(statements)
	if err != nil {
		return nil, err
	}
	if seal != "" {
		hash, known := merkle.KindByName(seal)
		if !known || s.named(sealName(hash)) == nil {
			return nil, fmt.Errorf("%w: no seal has the hash %q; use %s or %s", ErrInput, seal, merkle.Poseidon2, merkle.Keccak)
		}
		plan.Seal(hash)
	}
	p, ids := &JobPlan{Inputs: len(inputs), Record: plan.Record}, make([]spec.ID, len(inputs))
	for i, in := range inputs {
		ids[i] = in.Spec.ID()
	}
	for _, n := range plan.Nodes {
		sp := spec.NewNode(s.chainID, n.Program, n.Record.append(nil))
		sp.Loose = n.Loose
		for _, place := range n.Children {
			sp.Children = append(sp.Children, ids[place])
		}
		id := sp.ID()
		ids, p.Jobs = append(ids, id), append(p.Jobs, Job{n.Kind, n.Children, sp, id})
	}
	p.Root = ids[plan.root()]
	return p, nil
}

// EncodeJobItems is EncodeItems for jobs.
func EncodeJobItems(inputs []JobInput) ([]byte, error) {
	statements, err := statementsOf(inputs)
	if err != nil {
		return nil, err
	}
	return EncodeItems(statements)
}

func statementsOf(inputs []JobInput) (statements []Input, err error) {
	statements = make([]Input, len(inputs))
	for i, in := range inputs {
		if statements[i], err = in.statement(); err != nil {
			return nil, &bundle.ChildError{Child: i + 1, Err: err}
		}
	}
	return statements, nil
}

// statement returns the file that the job will have, without its proof.
func (in JobInput) statement() (Input, error) {
	sp := in.Spec
	if !sp.IsAggregate() {
		return Input{Loose: in.Loose, Leaf: &container.File{
			Family: sp.Family, Variant: sp.Variant, Profile: sp.Profile, Hash: sp.Hash, Field: sp.Field,
			ChainID: sp.ChainID, Fingerprint: sp.Fingerprint, Publics: sp.Publics,
		}}, nil
	}
	if in.Loose {
		return Input{}, fmt.Errorf("%w: it is an aggregate, but only the proof of a family can be loose", ErrInput)
	}
	f, err := statedBy(sp)
	return Input{Aggregate: f}, err
}

// statedBy returns the file that a node job will have, without its proof. The spec of an import does not
// name a program. A join stands in, because all programs other than the seals are alike as children.
func statedBy(sp *spec.Spec) (*File, error) {
	r, err := RecordOf(sp)
	f := &File{ChainID: sp.ChainID, Program: sp.Variant, Record: r}
	if sp.IsImport() {
		f.Program = Join.String()
	}
	return f, err
}

// locateJob is locate for the spec of a node job.
func (s *Set) locateJob(sp *spec.Spec) (*Set, *listing, error) {
	f, err := statedBy(sp)
	if err != nil {
		return nil, nil, err
	}
	return s.locate(f)
}

// RecordOf returns the record that the proof of a node job must state. Its errors wrap spec.ErrSpec.
func RecordOf(sp *spec.Spec) (Record, error) {
	if sp == nil {
		return Record{}, fmt.Errorf("%w: the spec is nil", spec.ErrSpec)
	}
	r := reader{wire.NewReader(sp.Record, spec.ErrSpec)}
	record := r.record()
	return record, r.End("end of the record")
}

// Spec returns what a file has in common with the spec of its job: all but the children, the loose
// flag and the witness.
func (f *File) Spec() *spec.Spec { return spec.NewNode(f.ChainID, f.Program, f.Record.append(nil)) }
