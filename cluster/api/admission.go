package api

import (
	"sync"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
)

// admission keeps a flood of calls from exhausting the node's memory, and keeps one tenant from locking out the others.
// The Server acquires a permit for each call. The permit holds one slot, and is charged for the bytes of the request
// body. A call that does not fit never waits: it fails with fault.CodeOverload, which tells the caller to retry later.
//
// Slots and bytes come from a pool, of which there is one for each class of call and each role of caller. Within a pool,
// usage is counted per party, which is usually a tenant (see partyOf). As a rule, a party may use half of the pool, and
// the last portion (share.Pool.Spare) is kept for parties that hold little. For example, in a pool of 32 slots, 8 are
// spare, and only a party that holds no slot can take one of those:
//
//	tenant   gets       and is then refused because
//	A        16 slots   it holds half of the pool
//	B        8 slots    only the spare slots are left
//	C        1 slot     it already holds a slot
//
// Bytes are counted twice. A declared Content-Length counts against the party's own half at once (declaredBytes), but
// the bytes that all parties share are taken only as the body arrives (receivedBytes). A caller therefore cannot block
// other tenants by declaring a body that it never sends.
type admission struct {
	limits   [classCount]classLimits
	pressure *share.Pressure // may be nil

	userAnswers, nodeAnswers, reportAnswers share.Budget // see ReserveAnswer

	mu             sync.Mutex // guards the fields below, every pool and every permit
	pools          map[poolKey]*pool
	largeBodyBytes share.Pool // the bytes of classLarge, which Config.BodyBytes bounds for all roles together
}

// classLimits bounds the concurrent calls of one callClass. Each role has a separate pool with these limits, so no
// number of tenants can take a slot from an operator or a node. The roles share only the bytes of classLarge.
type classLimits struct {
	slots     int   // calls in progress
	perCaller int   // calls in progress of one caller; 0 means no limit
	bytes     int64 // request bodies in memory
}

// limitsByClass returns the limits of every class. largeBytes bounds the large request bodies of clients.
//
// The leader sends the contents of those bodies on to the other voters, in calls of classPeer. That class therefore gets
// at least largeBytes too. With less, one tenant's half of largeBytes could fill it.
func limitsByClass(largeBytes int64) [classCount]classLimits {
	return [classCount]classLimits{
		classSmall:  {smallSlots, smallSlotsPerCaller, smallBodyBytes},
		classJoin:   {joinSlots, 0 /* no limit per caller */, joinSlots * smallBodyMax},
		classLarge:  {largeSlots, largeSlotsPerCaller, largeBytes},
		classPeer:   {peerSlots, peerSlotsPerCaller, max(peerBodyBytes, largeBytes)},
		classStream: {streamSlots, streamSlotsPerCaller, smallBodyBytes},
		classReport: {reportSlots, reportSlotsPerCaller, smallBodyBytes},
		classPage:   {pageSlots, pageSlotsPerCaller, 0 /* bytes */},
	}
}

// pool tracks the slots and the body bytes that the calls of one role use in one class.
type pool struct {
	slots         share.Pool
	receivedBytes *share.Pool             // bytes that have arrived; in classLarge, it is admission.largeBodyBytes
	declaredBytes share.Pool              // bytes that calls have declared or sent; only a counter, so its size is no limit
	callsByCaller map[identity.NodeID]int // has entries only for callers with calls in progress
}

type poolKey struct {
	class callClass
	role  identity.Role
}

// newAdmission returns an admission that allows largeBytes of large request bodies. All roles share those bytes, so a
// sixteenth of them is reserved for the privileged callers (see partyOf).
func newAdmission(largeBytes int64) *admission {
	return &admission{
		limits: limitsByClass(largeBytes), pools: map[poolKey]*pool{},
		largeBodyBytes: share.Pool{Size: largeBytes, Reserved: largeBytes / 16, Spare: largeBytes / 8},
		userAnswers:    share.Budget{Size: userAnswerBytes, Spare: userAnswerSpareBytes},
		nodeAnswers:    share.Budget{Size: nodeAnswerBytes, Spare: nodeAnswerSpareBytes},
		reportAnswers:  share.Budget{Size: reportAnswerBytes},
	}
}

// poolFor returns the pool of a class and a role, and creates it on first use. The caller must hold a.mu.
func (a *admission) poolFor(c callClass, role identity.Role) *pool {
	p := a.pools[poolKey{c, role}]
	if p == nil {
		slots, bodyBytes := int64(a.limits[c].slots), a.limits[c].bytes
		if c == classStream && role == identity.Worker {
			slots = workerStreamSlots
		}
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

// partyOf returns the party to which a call is charged:
//   - A validator (the role of a user who submits jobs) is charged to its tenant.
//   - A worker or an auditor is a party of its own.
//   - All other callers form the party share.Privileged, which may use its whole pool. Operators and voters are trusted,
//     and anonymous callers cannot be distinguished.
func partyOf(who identity.Identity) string {
	switch who.Role {
	case identity.Validator:
		return "tenant " + who.Tenant
	case identity.Worker, identity.Auditor:
		return who.Role.String() + " " + who.ID.String()
	}
	return share.Privileged
}

// permit records the slot and the bytes that one admitted call holds until release.
type permit struct {
	admission *admission
	pool      *pool
	caller    identity.NodeID
	party     string

	declaredBytes, receivedBytes int64
}

// acquire takes a slot for a call, or returns an overload error. The permit must be released exactly once.
func (a *admission) acquire(c callClass, who identity.Identity) (*permit, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	limits := a.limits[c]
	p := a.poolFor(c, who.Role)
	party := partyOf(who)
	switch {
	case limits.perCaller > 0 && p.callsByCaller[who.ID] >= limits.perCaller:
		return nil, overloadError(callerAtLimit+" %d calls of this class in progress", limits.perCaller)
	case party != share.Privileged && p.slots.Held(party) >= p.slots.Size/2:
		return nil, overloadError(tenantAtLimit+" %d calls of this class in progress", p.slots.Held(party))
	}
	taken := p.slots.Take(party, 1)
	if !taken {
		return nil, overloadError("%d calls of this class are already in progress", p.slots.Used())
	}
	p.callsByCaller[who.ID]++
	return &permit{admission: a, pool: p, caller: who.ID, party: party}, nil
}

// release returns the slot and the bytes to the pool.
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

// declareBytes charges the body's declared length to the party. It refuses a body that would not fit in the pool at
// present, but reserves none of the pool's shared bytes.
func (p *permit) declareBytes(bytes int64) error {
	p.admission.mu.Lock()
	defer p.admission.mu.Unlock()
	if !p.pool.receivedBytes.Fits(p.party, bytes) {
		return p.errBytesExhausted()
	}
	return p.chargeDeclared(bytes)
}

// addReceivedBytes charges newly arrived bytes to the pool's shared bytes. Bytes beyond the declared length are
// first charged to the party, as if they had been declared.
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

// weigh returns what the given bytes of a large body count. They count twice if the body is copied, because the connect
// library reads it into a buffer that doubles, and twice again while the node is short of memory. The surcharge ends an
// eighth of the pool below the most that a tenant can get, so a steady flow of small bodies cannot keep the largest out.
func (a *admission) weigh(isCopied bool) func(bytes int64) int64 {
	factor := int64(1)
	if isCopied {
		factor *= 2
	}
	if a.pressure.IsHigh() {
		factor *= shortBodyFactor
	}
	most := a.largeBodyBytes.Size - a.largeBodyBytes.Reserved - 2*a.largeBodyBytes.Spare
	return func(bytes int64) int64 { return max(bytes, min(factor*bytes, most)) }
}

// chargeDeclared counts bytes against the party's half of the pool. A body may exceed that half if it is the party's
// only body, or if the party is share.Privileged. The caller must hold p.admission.mu.
func (p *permit) chargeDeclared(bytes int64) error {
	held, half := p.pool.declaredBytes.Held(p.party), p.pool.receivedBytes.Size/2
	hasOtherBodies := held > p.declaredBytes
	if p.party != share.Privileged && hasOtherBodies && held+bytes > half {
		return overloadError(tenantBytesAtLimit+" its share of %d MiB", half>>20)
	}
	p.pool.declaredBytes.Take(p.party, bytes) // This succeeds, because the pool is only a counter.
	p.declaredBytes += bytes
	return nil
}

func (p *permit) errBytesExhausted() error {
	return overloadError("request bodies fill the %d MiB that are reserved for them", p.pool.receivedBytes.Size>>20)
}

// heldBytes returns the received body bytes of all calls in progress.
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
