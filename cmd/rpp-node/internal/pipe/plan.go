package pipe

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

// compactBytes is the least saving for which the engine prefers a compact key, which makes each proof slower.
const compactBytes = 128 << 20

// The crate prints each distinct notice once, so these notices contain no sizes.
const (
	frugalNotice   = "the proof needs more memory than is available or than RPP_MEMORY_LIMIT allows, so it is made in frugal mode, which takes longer"
	noMemoryForGPU = "a proof on the GPU needs more main memory than is available or than RPP_MEMORY_LIMIT allows"
)

// usualKey is the kind of key that the engine makes unless a proof fits only with a leaner kind. A key stays in the
// cache beside its caller, so a large key is compact even if memory is plentiful.
func (s *Server) usualKey(circuit custom.Circuit) engine.KeyKind {
	least := min(compactBytes, cmp.Or(s.limit()/4, compactBytes))
	if s.GPU == nil && circuit.KeyMemory(engine.KeyCompact, 1).Omitted >= max(1, least) { // a GPU reads the whole LDE
		return engine.KeyCompact
	}
	return engine.KeyOrdinary
}

// keyKind is the kind of the call's key.
func (c *call) keyKind(s custom.Circuit) engine.KeyKind {
	if c.leanKey != 0 {
		return c.leanKey
	}
	return c.usualKey(s)
}

// errLeanKey makes a call begin again with the kind of key in call.leanKey.
var errLeanKey = errors.New("the proof needs a leaner key")

// reservation is what a call needs for a proof or a check on this machine.
type reservation struct {
	engine.ProvingPlan
	key       custom.Key
	statement custom.Statement
}

// keyDemand is the memory for building and keeping a key.
func keyDemand(body []byte, m engine.KeyMemory) demand {
	return demand{key: decodedBytes(body) + m.Bytes(), keyMapped: m.Tree, building: m.Building}
}

// reserve waits for the key and the memory of a proof or a check.
func (c *call) reserve(q *request, want engine.Mode) (r reservation, err error) {
	var plans engine.ProvingPlans
	plan := func(s custom.Circuit) (d demand, err error) {
		plans, d, err = c.plan(q, s, want)
		return d, err
	}
	g, err := c.acquire(q, plan, c.newKey)
	if errors.Is(err, errLeanKey) {
		c.budget.leave(c.claim)
		g, err = c.acquire(q, plan, c.newKey)
	}
	if err != nil {
		return r, err
	}
	r.key, r.ProvingPlan = g.key.(custom.Key), plans[g.mode]
	r.Notice = noticeOf(r.ProvingPlan, want)
	// The plan's statement is not kept, because its circuit may have been evicted while the call waited.
	r.statement, err = usercircuit.Statement(q.statement, r.key.Circuit())
	return r, err
}

// checkCircuit refuses a circuit and heights for which no traces would get a proof from this engine or its cluster.
// It needs neither the preprocessed values nor their commitment.
func (c *call) checkCircuit(q *request) error {
	s, err := usercircuit.Body(q.body)
	if err != nil {
		return err
	}
	if c.Cluster == nil {
		s.Accept(weakness.Masks) // The statement's weaknesses are refused below, by their names.
	}
	st, err := usercircuit.Statement(q.statement, s)
	if err != nil {
		return err
	}
	if err := st.Weaknesses(q.refusedLeaks()).Refusal(); err != nil || c.Cluster == nil {
		return err
	}
	if _, err := s.Estimate(q.statement); err != nil {
		return jobspec.CircuitError(err)
	}
	return nil
}

// plan returns the plans among which the ledger chooses when it admits the call, and their demand. They all have the
// call's kind of key. If another kind is better, the error is errLeanKey.
func (c *call) plan(q *request, s custom.Circuit, want engine.Mode) (plans engine.ProvingPlans, d demand, err error) {
	st, err := usercircuit.Statement(q.statement, s)
	if err != nil {
		return nil, d, err
	}
	if err := st.Weaknesses(q.refusedLeaks()).Refusal(); err != nil {
		return nil, d, err
	}
	mapped, copied := traceBytes(s, st)
	var taken int64
	if !q.deferred {
		taken = mapped + copied
	}
	// A plan counts neither the decoded definition nor a second copy of the traces. That is no reason to refuse
	// a call whose plan fits: such a call runs alone.
	other := decodedBytes(q.body) + copied
	limit, availableBytes := remainder(c.limit(), other), remainder(c.budget.capacity(taken), other)
	kind := c.keyKind(s)
	plans = st.Plans(c.dev.Workers(), kind, want)
	granted, refusal := systemLimit(plans)
	adequate := plans[0]
	if c.foundKey { // Another key would cost more time than a slower mode.
		adequate = plans.Smallest()
	}
	if c.leanKey == 0 && exceeds(adequate, limit, availableBytes, granted) {
		all := st.Plans(c.dev.Workers(), kind|engine.KeyCompact|engine.KeyDivided, want)
		grantedOfAll, _ := systemLimit(all) // The next call of plan gives the refusal.
		if lean := all.Choose(limit, availableBytes, grantedOfAll).Key; lean != kind {
			c.leanKey = lean
			return nil, d, errLeanKey
		}
	}
	if err := cmp.Or(c.fits(plans.Smallest().Footprint.Peak), refusal); err != nil {
		return nil, d, err
	}
	plans = plans[plans.Index(limit, granted):]
	key := plans[0].KeyMemory
	d = keyDemand(q.body, key)
	d.building += int64(c.wantedNodes(s)) * digestBytes
	d.traces = taken
	further := key.Querying
	if q.action == actionCheck {
		further = key.Dropped
	}
	for _, p := range plans {
		d.modes = append(d.modes, workingBytes(p)+copied+further)
	}
	return plans, d, nil
}

// remainder returns what some bytes leave of a limit. A limit of 0 is no limit, and stays so.
func remainder(limit, bytes int64) int64 {
	if limit == 0 {
		return 0
	}
	return max(1, limit-bytes)
}

// exceeds reports whether a plan needs more than one of the limits.
func exceeds(p engine.ProvingPlan, limits ...int64) bool {
	return slices.ContainsFunc(limits, func(limit int64) bool { return !engine.Fits(p.Footprint.Peak, limit) })
}

// systemLimit is engine.SystemLimit for this process. It spares a small proof the system calls.
func systemLimit(plans engine.ProvingPlans) (int64, error) {
	if plans[0].Footprint.Peak <= largeBytes {
		return 0, nil
	}
	mapped, _ := memory.Mapped()
	limit, err := engine.SystemLimit(plans, baseBytes+heapBytes()+mapped)
	if err != nil {
		err = fmt.Errorf("%w: %w", definition.ErrTooLarge, err)
	}
	return limit, err
}

// workingBytes is the memory of a proof, without the process and the key.
func workingBytes(p engine.ProvingPlan) int64 {
	f := p.Footprint
	working := f.Peak - baseBytes - p.KeyMemory.FootprintShare
	if f.Stage != stark.StagePrepare || p.GPU {
		return working
	}
	// The peak of a small proof is the loading of the program, which the engine has already done.
	// The sum of the proof's parts is then a closer bound.
	const callBytes = 2 << 20
	heap := f.Heap + f.Constants
	return min(working, callBytes+f.Buffers+heap+heap/5)
}

// noticeOf tells the client why its proof is not made as it was wanted.
func noticeOf(p engine.ProvingPlan, want engine.Mode) string {
	var notices []string
	if want.GPU && !p.GPU {
		notices = append(notices, cmp.Or(p.Notice, engine.CPUFallbackNotice(noMemoryForGPU)))
	}
	if p.Frugal {
		notices = append(notices, frugalNotice)
	}
	return strings.Join(notices, "; ")
}
