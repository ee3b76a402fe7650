package api

import (
	"sync"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/share"
)

// classLimits is what one class of calls may take up. Each role has these slots for itself, so no
// number of tenants can take a slot from an operator or a node.
type classLimits struct {
	slots     int
	perCaller int   // 0: no bound of its own
	bytes     int64 // of bodies
}

// limitsByClass has a row for every class. largeBytes bounds the bodies of clients. The leader passes those on to the other
// voters, so the peers get as much. One tenant could otherwise fill their room with its half.
func limitsByClass(largeBytes int64) [classCount]classLimits {
	return [classCount]classLimits{
		classSmall:  {smallSlots, smallSlotsPerCaller, smallBodyBytes},
		classJoin:   {joinSlots, 0, joinSlots * smallBodyMax},
		classLarge:  {largeSlots, largeSlotsPerCaller, largeBytes},
		classPeer:   {peerSlots, peerSlotsPerCaller, max(peerBodyBytes, largeBytes)},
		classStream: {streamSlots, streamSlotsPerCaller, smallBodyBytes},
		classReport: {reportSlots, reportSlotsPerCaller, smallBodyBytes},
		classPage:   {pageSlots, pageSlotsPerCaller, 0},
	}
}

// pool is the room of one role in one class.
type pool struct {
	slots         share.Pool
	receivedBytes *share.Pool             // that have arrived
	declaredBytes share.Pool              // bytes that calls have declared or sent; only counts
	callsByCaller map[identity.NodeID]int // only callers with calls
}

type poolKey struct {
	class callClass
	role  identity.Role
}

// admission counts the calls that go on and the bytes that they hold. It never waits: a caller
// that finds no room is told to come back.
//
// A tenant has at most half of the slots and bytes of its lane, and the last part of each is kept
// for tenants that hold little. A declared length counts against the tenant's own half at once,
// but takes common room only as the bytes arrive: declaring costs other tenants nothing.
type admission struct {
	limits [classCount]classLimits

	mu             sync.Mutex // guards the rest, and every ticket
	pools          map[poolKey]*pool
	largeBodyBytes share.Pool // the bytes of the large class, which the configuration bounds for all roles together
}

func newAdmission(largeBytes int64) *admission {
	return &admission{
		limits: limitsByClass(largeBytes), pools: map[poolKey]*pool{},
		largeBodyBytes: share.Pool{Size: largeBytes, Reserved: largeBytes / 16, Spare: largeBytes / 8},
	}
}

func (a *admission) poolFor(c callClass, role identity.Role) *pool {
	p := a.pools[poolKey{c, role}]
	if p == nil {
		slots, bodyBytes := int64(a.limits[c].slots), a.limits[c].bytes
		p = &pool{
			slots:         share.Pool{Size: slots, Spare: slots / 4},
			receivedBytes: &share.Pool{Size: bodyBytes, Spare: bodyBytes / 8},
			declaredBytes: share.Pool{Size: 1 << 62},
			callsByCaller: map[identity.NodeID]int{},
		}
		if c == classLarge {
			p.receivedBytes = &a.largeBodyBytes
		}
		a.pools[poolKey{c, role}] = p
	}
	return p
}

// partyOf names whose share a call takes: that of a tenant, of a worker, or of an auditor.
// Operators and voters are trusted with all of their lanes, and nothing tells newcomers apart.
func partyOf(who identity.Identity) string {
	switch who.Role {
	case identity.Validator:
		return "tenant " + who.Tenant
	case identity.Worker, identity.Auditor:
		return who.Role.String() + " " + who.ID.String()
	}
	return share.Privileged
}

// permit is what one call holds until it leaves.
type permit struct {
	admission *admission
	pool      *pool
	caller    identity.NodeID
	party     string

	declaredBytes, receivedBytes int64
}

// acquire takes a slot.
func (a *admission) acquire(c callClass, who identity.Identity) (*permit, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	limits, p, party := a.limits[c], a.poolFor(c, who.Role), partyOf(who)
	switch {
	case limits.perCaller > 0 && p.callsByCaller[who.ID] >= limits.perCaller:
		return nil, overloadError("this caller already has %d calls of this class in progress", limits.perCaller)
	case party != share.Privileged && p.slots.Held(party) >= p.slots.Size/2:
		return nil, overloadError("this tenant already has %d calls of this class in progress", p.slots.Held(party))
	}
	taken := p.slots.Take(party, 1)
	if !taken {
		return nil, overloadError("%d calls of this class are already in progress", p.slots.Used())
	}
	p.callsByCaller[who.ID]++
	return &permit{admission: a, pool: p, caller: who.ID, party: party}, nil
}

// release gives back the slot and the bytes.
func (p *permit) release() {
	p.admission.mu.Lock()
	defer p.admission.mu.Unlock()
	p.pool.slots.Release(p.party, 1)
	p.pool.receivedBytes.Release(p.party, p.receivedBytes)
	p.pool.declaredBytes.Release(p.party, p.declaredBytes)
	p.pool.callsByCaller[p.caller]--
	if p.pool.callsByCaller[p.caller] == 0 {
		delete(p.pool.callsByCaller, p.caller)
	}
}

// declareBytes takes the declared length of the body, and refuses a body that would not fit now.
func (p *permit) declareBytes(bytes int64) error {
	p.admission.mu.Lock()
	defer p.admission.mu.Unlock()
	if !p.pool.receivedBytes.Fits(p.party, bytes) {
		return p.errBytesExhausted()
	}
	return p.chargeDeclared(bytes)
}

// addReceivedBytes takes room for bytes that have been read.
func (p *permit) addReceivedBytes(bytes int64) error {
	p.admission.mu.Lock()
	defer p.admission.mu.Unlock()
	if undeclared := p.receivedBytes + bytes - p.declaredBytes; undeclared > 0 {
		if err := p.chargeDeclared(undeclared); err != nil {
			return err
		}
	}
	taken := p.pool.receivedBytes.Take(p.party, bytes)
	if !taken {
		return p.errBytesExhausted()
	}
	p.receivedBytes += bytes
	return nil
}

// chargeDeclared counts bytes against the party's half. A party's only body may be larger than that.
func (p *permit) chargeDeclared(bytes int64) error {
	held, half := p.pool.declaredBytes.Held(p.party), p.pool.receivedBytes.Size/2
	hasOtherBodies := held > p.declaredBytes
	if p.party != share.Privileged && hasOtherBodies && held+bytes > half {
		return overloadError("this tenant's request bodies fill its share of %d MiB", half>>20)
	}
	p.pool.declaredBytes.Take(p.party, bytes)
	p.declaredBytes += bytes
	return nil
}

func (p *permit) errBytesExhausted() error {
	return overloadError("request bodies fill the %d MiB that are reserved for them", p.pool.receivedBytes.Size>>20)
}

// heldBytes is how many bytes of bodies are in memory.
func (a *admission) heldBytes() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	sum := a.largeBodyBytes.Used()
	for key, p := range a.pools {
		if key.class != classLarge {
			sum += p.receivedBytes.Used()
		}
	}
	return sum
}

func overloadError(format string, args ...any) error {
	return fault.New(fault.CodeOverload, format, args...).After(overloadRetry)
}
