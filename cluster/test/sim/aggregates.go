package sim

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	proofspec "rpp-node/prover/definition/spec"
)

// aggregateSet is the set of the voters, and of every worker that is not outdated.
var aggregateSet = fsm.Digest{0xa6}

const (
	// nodeCells is so large that a node would be split if that were allowed.
	nodeCells = 4.5e6
	// inputsMost bounds the inputs that a client names.
	inputsMost = 5
	// historyName is the name of each tenant's only history.
	historyName = "chain"
)

// order is a client's request for an aggregation. It is repeated until it is answered, or given up.
type order struct {
	layout       fsm.AggregationLayout // without the head and the nodes
	neverGivesUp bool                  // it was made after the faults, so it is never given up and must be released
	tries        int
	answered     bool
}

// drawAggregates adds tenants who aggregate their jobs, often into histories. Finished jobs are forgotten so
// soon that an aggregation depends on its pins.
func (w *world) drawAggregates() {
	w.swarm.finalised = true
	w.swarm.limits = &fsm.Configuration{
		JobsPerTenantMax: 1000, LiveJobsMax: 1000, FinishedJobsMax: pick(w, []uint32{4, 1000}),
		RetentionMS: w.between(3*time.Second, 30*time.Second).Milliseconds(),
	}
	if w.swarm.limits.FinishedJobsMax == 4 { // A later version would refuse most jobs, instead of forgetting them.
		w.swarm.logVersion = fsm.FetchesVersion - 1
	}
	for _, o := range w.workers[1:] {
		o.outdated = w.chance(0.2)
	}
	for _, s := range w.specs {
		s.unliftable = w.chance(0.05)
	}
	for i := range w.rng.IntN(3) {
		q := &request{tenant: pick(w, w.requests).tenant, key: "import-" + key(i), spec: w.newImport(byte(i))}
		w.requests = append(w.requests, q)
		w.client.after(w.upTo(w.swarm.healAt/2), func() { w.submit(q) })
	}
	for range 4 + w.rng.IntN(12) {
		w.client.after(w.upTo(w.swarm.healAt), w.drawOrder)
	}
	w.swarm.faults = append(w.swarm.faults, (*world).proposeExpire, (*world).disturbAggregation)
}

// drawOrder has a tenant aggregate some of the jobs that it has now, finished or not.
func (w *world) drawOrder() {
	v := w.leading()
	if v == nil {
		return
	}
	o := &order{layout: fsm.AggregationLayout{Tenant: pick(w, w.requests).tenant, Set: aggregateSet, Class: uint8(w.rng.IntN(4))}}
	jobs, _ := v.state.Jobs(fsm.Filter{Tenant: o.layout.Tenant}, 0, 0)
	if w.chance(0.9) {
		jobs = slices.DeleteFunc(jobs, func(j *fsm.Job) bool { return !j.IsLive() && j.State != fsm.Released })
	}
	if len(jobs) == 0 {
		return
	}
	for range 1 + w.rng.IntN(inputsMost) {
		o.layout.Inputs = append(o.layout.Inputs, fsm.Input{Job: pick(w, jobs).ID})
	}
	if w.chance(0.6) {
		o.layout.History = historyName
	} else if w.chance(0.3) {
		o.layout.Seal = "keccak"
	}
	w.place(o)
	if w.chance(0.4) { // the client repeats its request, whatever has become of it
		w.client.after(w.upTo(min(15*time.Second, w.swarm.healAt-w.now)), func() { w.place(&order{layout: o.layout}) })
	}
}

// probeAggregates appends the jobs of the probe to a history twice, in different orders.
func (w *world) probeAggregates(probes []*request) {
	if slices.ContainsFunc(probes, func(q *request) bool { return !q.answered }) {
		w.client.after(100*time.Millisecond, func() { w.probeAggregates(probes) })
		return
	}
	for _, inputs := range [][]*request{probes, probes[1:]} {
		o := &order{layout: fsm.AggregationLayout{Tenant: "probe", Set: aggregateSet, History: historyName}, neverGivesUp: true}
		for _, q := range inputs {
			o.layout.Inputs = append(o.layout.Inputs, fsm.Input{Job: q.spec.id})
		}
		w.place(o)
	}
	w.probing = false
}

// disturbAggregation is a tenant who cancels an aggregation or a node, or removes a history.
func (w *world) disturbAggregation() {
	v := w.leading()
	if v == nil || len(v.state.Aggregations("")) == 0 {
		return
	}
	switch a := pick(w, v.state.Aggregations("")); w.rng.IntN(4) {
	case 0:
		w.operate(&fsm.CancelAggregation{Tenant: a.Tenant, ID: a.ID})
	case 1:
		w.operate(&fsm.CancelJob{Tenant: a.Tenant, Job: a.JobAt(w.rng.IntN(a.PositionCount()))})
	default:
		w.operate(&fsm.RemoveHistory{Tenant: a.Tenant, Name: historyName})
	}
}

func (w *world) place(o *order) {
	w.orders = append(w.orders, o)
	w.tryOrder(o)
}

// tryOrder sends a request to the leader once.
func (w *world) tryOrder(o *order) {
	o.tries++
	over := false
	finish := func(again bool) {
		if over {
			return
		}
		over = true
		o.answered = !again || !o.neverGivesUp && o.tries >= 2*clientTries
		if !o.answered {
			w.client.after(w.between(time.Second/2, 2*time.Second), func() { w.tryOrder(o) })
		}
	}
	w.client.after(clientTimeout, func() { finish(true) })
	v := w.leading()
	if v == nil {
		finish(true)
		return
	}
	w.net.send(w.client, v.node, func() {
		v.aggregate(o.layout, func(r fsm.Result, err error) {
			w.net.send(v.node, w.client, func() { finish(w.oracle.ordered(o, r, err)) })
		})
	})
}

// aggregate takes a request through the same steps as leader.Leader.Aggregate.
func (v *voter) aggregate(l fsm.AggregationLayout, done func(fsm.Result, error)) {
	if v.term == nil {
		done(fsm.Result{}, fault.New(fault.CodeNoLeader, "this node does not lead"))
		return
	}
	repeated, _, refused := v.state.PrepareAggregation(&l)
	switch {
	case refused != nil:
		done(fsm.Result{}, refused)
		return
	case repeated != nil:
		l = repeated.AggregationLayout
	default:
		tree := v.w.planTree(&l)
		tree.Fill(&l)
		if v.w.seams.Plan != nil {
			v.w.seams.Plan(&l)
		}
		if err := v.term.AdmitAggregation(&l, tree); err != nil {
			done(fsm.Result{}, err)
			return
		}
	}
	v.order(&fsm.SubmitAggregation{AggregationLayout: l}, done)
}

// planTree models the planner. It lifts each leaf, and pairs neighbours level by level.
func (w *world) planTree(l *fsm.AggregationLayout) *leaderstate.Tree {
	tree := &leaderstate.Tree{}
	var places []*spec
	add := func(kind fsm.NodeKind, children ...uint16) uint16 {
		var of []*spec
		for _, place := range children {
			of = append(of, places[place])
		}
		s := w.newNode(kind.String(), of)
		demand := s.demand
		demand.Class = l.Class
		places, tree.Nodes = append(places, s), append(tree.Nodes, leaderstate.TreeNode{TreeNode: fsm.TreeNode{Kind: kind, Children: children}, Statement: s.statement, Demand: demand})
		return uint16(len(places) - 1)
	}
	for _, in := range l.Inputs {
		places = append(places, w.spec(in.Job))
	}
	level := make([]uint16, len(l.Inputs))
	for i := range level {
		level[i] = uint16(i)
		if !places[i].statement.IsAggregate() {
			level[i] = add(fsm.LiftNode, uint16(i))
		}
	}
	for len(level) > 1 {
		var next []uint16
		for pair := range slices.Chunk(level, 2) {
			next = append(next, pair[0])
			if len(pair) == 2 {
				next[len(next)-1] = add(fsm.JoinNode, pair[0], pair[1])
			}
		}
		level = next
	}
	if l.Seal != "" {
		add(fsm.SealNode, level[0])
	}
	tree.Root = places[len(places)-1].id
	return tree
}

// newNode returns the job that runs a program on some children. It refuses an unliftable child.
func (w *world) newNode(program string, children []*spec) *spec {
	s, sp := &spec{children: children}, proofspec.NewNode(0, program, aggregateSet[:])
	for _, c := range children {
		sp.Children = append(sp.Children, proofspec.ID(c.id))
		if c.unliftable {
			s.kind = invalid
		}
	}
	return w.addAggregate(s, sp)
}

func (w *world) newImport(number byte) *spec {
	s, sp := &spec{witness: []byte{'i', number}}, proofspec.NewNode(0, proofspec.Import, aggregateSet[:])
	s.witnessDigest = fsm.DigestOf(s.witness)
	sp.Witness = s.witnessDigest
	return w.addAggregate(s, sp)
}

// addAggregate completes a node or an import, and adds it to the jobs of the run unless it is among them.
func (w *world) addAggregate(s *spec, sp *proofspec.Spec) *spec {
	s.id, s.demand = fsm.JobID(sp.ID()), fsm.Demand{Cells: nodeCells, MemoryBytes: 1 << 30}
	s.statement = fsm.Statement{
		Spec: sp.Encode(), VariantID: fsm.VariantID{Family: sp.Family, Variant: sp.Variant, Profile: sp.Profile, Hash: sp.Hash},
		Fingerprint: sp.Fingerprint, WitnessDigest: s.witnessDigest, WitnessBytes: uint64(len(s.witness)),
	}
	if w.spec(s.id) == nil {
		w.addSpec(s)
	}
	return w.spec(s.id)
}

// leaves lists the leaves and imports below a job, in order.
func (s *spec) leaves() (list []fsm.JobID) {
	if len(s.children) == 0 {
		return []fsm.JobID{s.id}
	}
	for _, c := range s.children {
		list = append(list, c.leaves()...)
	}
	return list
}

// aggregatesTime is how long the nodes take that have not been planned yet, on a device of that rate.
func (w *world) aggregatesTime(rate float64) time.Duration {
	if !w.seams.Aggregates {
		return 0
	}
	orders := 2 // of the probe
	for _, o := range w.orders {
		if !o.answered {
			orders++
		}
	}
	return time.Duration(float64(orders*2*inputsMost) * nodeCells / rate * float64(time.Second))
}

// aggregating reports whether an order has not been answered, or an aggregation has not ended.
func (w *world) aggregating(s *fsm.State) bool {
	return w.probing || len(s.LiveAggregations()) > 0 || slices.ContainsFunc(w.orders, func(o *order) bool { return !o.answered })
}
