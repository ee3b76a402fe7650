package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// An Aggregation combines many proofs into one proof, called an aggregate, by a tree of recursive proofs. Each node of
// the tree is a job that proves that its children's proofs are valid. The leader proposes it (SubmitNode) once those
// proofs are final. An aggregate can also come from a file, and the job that brings it in is called an import.
//
// An operator can freeze a family (a kind of circuit), which stops its jobs. The freeze must also stop the aggregates
// that may contain the family's proofs. Nodes and imports all have the family AggregateFamily, so they also record in
// Job.Families the families of their leaves, the ordinary proofs that they cover:
//
//	job                                   Job.Families        stopped by a freeze of AggregateFamily, or of
//	node over proofs of families a, b     a, b                a or b
//	import, whose leaves are unknown      AggregateFamily     any family except RegisteredFamily
//
// RegisteredFamily, the family of the circuits that tenants upload, is exempt because its proofs cannot be aggregated.

// AggregateFamily is the family of the jobs that are nodes of aggregations, and of imported aggregates. Unlike a
// built-in family, it has no Key records and no key epochs.
const AggregateFamily = "aggregate"

// AggregatesVersion is the log version that introduces aggregations and histories (chains of aggregates).
const AggregatesVersion = 5

// IsAggregate reports whether v is the variant of a node or of an import.
func (v VariantID) IsAggregate() bool { return v.Family == AggregateFamily }

// isAggregate is like IsAggregate, for use while a command is applied. It returns false before AggregatesVersion,
// because earlier log versions treat AggregateFamily like any other family.
func (t *transition) isAggregate(v VariantID) bool {
	return v.IsAggregate() && t.logVersion() >= AggregatesVersion
}

// IsNode reports whether the statement is that of a node. A node has no witness of its own, because it is proved from
// its children's proofs. An import does have a witness, which is the imported file.
func (p *Statement) IsNode() bool { return p.IsAggregate() && p.WitnessBytes == 0 }

// HasWitness reports whether the voters store a witness for the job. They do not for a node, or for an attached job,
// whose client sends the witness straight to the worker.
func (p *Statement) HasWitness() bool { return !p.Attached && !p.IsNode() }

// CheckAggregatesEnabled returns an error until the cluster uses the log version of aggregations.
func (s *State) CheckAggregatesEnabled() *fault.Error { return s.CheckLogVersion(&SubmitAggregation{}) }

// ContainsFamily reports whether the job's proof is of a family, or may contain proofs of that family.
func (j *Job) ContainsFamily(family string) bool {
	return j.Family == family || mayContain(j.Families, family)
}

// mayContain reports whether an aggregate whose leaves have those families may contain a proof of family. In the list,
// AggregateFamily stands for unknown leaves.
func mayContain(families []string, family string) bool {
	return slices.Contains(families, family) || family != RegisteredFamily && slices.Contains(families, AggregateFamily)
}

// importedFamilies returns the list of families for unknown leaves, such as those of an import.
func importedFamilies() []string { return []string{AggregateFamily} }

// familiesOf returns the sorted families of the leaves of an aggregate that is made from those jobs. If there are too
// many families to store, it treats the leaves as unknown.
func familiesOf(jobs []*Job) (families []string) {
	for _, j := range jobs {
		families = append(families, j.Families...)
		if !j.IsAggregate() {
			families = append(families, j.Family)
		}
	}
	slices.Sort(families)
	families = slices.Compact(families)
	if len(families) > maxFamilies {
		return importedFamilies()
	}
	return slices.Clone(families) // without the spare capacity
}

func serializeFamilies(w *wire.Coder, families *[]string) {
	wire.List(w, families, maxFamilies, "families of leaves", func(name *string) { w.Text(name, maxNameBytes, "family") })
}

// checkLeavesNotFrozen returns an error if AggregateFamily is frozen, or if an aggregate whose leaves have those
// families may contain a frozen family.
func (s *State) checkLeavesNotFrozen(families []string) *fault.Error {
	var frozen []string
	for name, f := range s.families {
		if f.Frozen && (name == AggregateFamily || mayContain(families, name)) {
			frozen = append(frozen, name)
		}
	}
	if len(frozen) == 0 {
		return nil
	}
	return s.checkNotFrozen(slices.Min(frozen)) // The error must not depend on map order.
}

// SubmitNode submits the job of a node whose children are released, which means that their proofs are verified and
// final. Only the leader proposes it. The limits on live jobs do not apply, because the aggregation was admitted as a
// whole.
type SubmitNode struct {
	Header
	Aggregation AggregationID
	AcceptIndex uint64 // must equal Aggregation.AcceptIndex, so that a late command does not affect a resubmission
	Node        uint32 // the index in AggregationLayout.Nodes
	Statement
	Demand
}

func (*SubmitNode) kind() kind { return kindSubmitNode }

func (c *SubmitNode) serialize(w *wire.Coder) {
	w.Fixed(c.Aggregation[:], "aggregation")
	w.U64(&c.AcceptIndex, "accept index")
	w.U32(&c.Node, "node")
	c.Statement.serialize(w)
	c.Demand.serialize(w)
}

func (c *SubmitNode) apply(t *transition) *fault.Error {
	a, err := t.liveAggregation(c.Aggregation, c.AcceptIndex)
	if err != nil {
		return err
	}
	id, node := JobIDOf(c.Spec), int(c.Node)
	nodeExists := uint64(c.Node) < uint64(len(a.Nodes))
	isRoot := node == len(a.Nodes)-1
	isWrongRoot := isRoot && id != a.Root // The root's job ID is known in advance.
	switch {
	case !nodeExists || !c.IsNode() || isWrongRoot:
		return fault.New(fault.CodeField, "job %s is not node %d of aggregation %s", id, uint64(c.Node)+1, a.ID)
	case a.Jobs[node] == id: // The command is a repeat.
		return nil
	case !t.IsNodeReady(a, node):
		return fault.New(fault.CodeNotReleased, "node %d of aggregation %s has another job, or a child that is not released", node+1, a.ID)
	}
	// Submit the job as if the aggregation's tenant had asked for it. A job's ID is a digest of what it proves, so the
	// job may already exist, for example from an earlier aggregation of the same inputs. The tenant then shares it.
	submit := SubmitJob{Tenant: a.Tenant, IdempotencyKey: AggregateFamily + ":" + id.String(), Statement: c.Statement, Demand: c.Demand}
	submit.isInnerNode = !isRoot && t.logVersion() >= FetchesVersion
	existing, err := submit.findJob(t, id)
	if err != nil {
		return err
	}
	if err := cmp.Or(t.CheckAggregationRunnable(a), submit.checkSpecNotQuarantined(t, id), submit.checkSubscriptions(existing)); err != nil {
		return err
	}
	// The root may be an inner node of an earlier aggregation. A new subscription makes the tenant wait for its proof.
	if !submit.isRepeat(existing) || isRoot && t.logVersion() >= FetchesVersion && !existing.AwaitsFetchBy(a.Tenant) {
		var children []*Job
		for _, position := range a.Nodes[node].Children {
			children = append(children, t.jobs[a.JobAt(int(position))])
		}
		submit.subscribeToJob(t, id, existing, familiesOf(children))
	}
	next := *a // Readers share the record, so it is replaced by a copy.
	next.Jobs = slices.Clone(a.Jobs)
	next.Jobs[node] = id
	t.setAggregation(&next)
	t.releaseIfComplete(&next) // The node may be the root, and its job may already be released.
	return nil
}
