package fsm

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"rpp-node/cluster/internal/wire"
)

// ErrSnapshot is wrapped by every error of ReadSnapshot that is not of the reader.
var ErrSnapshot = errors.New("invalid snapshot")

const snapshotMagic = "RPPSTATE"

// Frozen is a state at one index. It shares its records with the state, which replaces
// records and never writes to them.
type Frozen struct {
	cluster           string
	applied           uint64
	nowMS             int64
	jump              clockJump
	peakMS            int64
	version           uint32 // of the log, and so of the snapshot
	config            Configuration
	voters            []NodeID
	totals            Totals
	keyring           GossipKeyring
	control           DualControl
	recovery          recoveryInfo
	minCircuitVersion uint32
	jobs              []*Job
	families          []*Family
	keys              []*Key
	validators        []*Validator
	tokens            []*Token
	members           []*Member
	revoked           []*Revocation
	quarantine        []*Quarantine
	incidents         []*Incident
	witnesses         []*Quarantine // quarantined
	circuits          []*Circuit
	policy            circuitPolicy

	aggregations []*Aggregation
	histories    []*History

	settings   []*Tenant
	usage      []*Usage
	usageBatch uint64

	issuer   Issuer
	outcomes []*Outcome
	restores []*AuditEvent

	clusterSettings []Setting
	overrides       []Override

	once sync.Once // sorts
}

// Freeze is the state as it is now: a copy of pointers.
func (s *State) Freeze() *Frozen {
	f := &Frozen{
		cluster: s.cluster, applied: s.applied, nowMS: s.nowMS, jump: s.jump, peakMS: s.peakMS, version: s.LogVersion(), config: s.config,
		voters: s.voters, totals: s.totals, keyring: s.keyring, control: s.control, recovery: s.recovery, minCircuitVersion: s.minCircuitVersion,
		jobs:       values(s.jobs),
		families:   values(s.families),
		validators: values(s.validators),
		tokens:     values(s.tokens),
		members:    values(s.members),
		revoked:    values(s.revoked),
		incidents:  values(s.incidents),
		circuits:   values(s.circuits),
		policy:     s.policy,

		aggregations: values(s.aggregations),
		histories:    values(s.histories),

		settings: values(s.settings), usage: values(s.usage), usageBatch: s.usageBatch,

		issuer:   s.issuer,
		outcomes: slices.Clone(s.outcomes),
		restores: s.restores,

		clusterSettings: s.clusterSettings,
		overrides:       s.overrides,
	}
	for _, q := range s.quarantine {
		if q.Kind == QuarantinedWitness {
			f.witnesses = append(f.witnesses, q)
		} else {
			f.quarantine = append(f.quarantine, q)
		}
	}
	for _, list := range s.keys {
		f.keys = append(f.keys, list...)
	}
	return f
}

func values[K comparable, V any](m map[K]V) []V {
	return slices.AppendSeq(make([]V, 0, len(m)), maps.Values(m))
}

// sort gives the one order, in which records are written.
func (f *Frozen) sort() {
	slices.SortFunc(f.jobs, compareJobs)
	slices.SortFunc(f.families, compareFamilies)
	slices.SortFunc(f.keys, compareKeys)
	slices.SortFunc(f.validators, compareValidators)
	slices.SortFunc(f.tokens, compareTokens)
	slices.SortFunc(f.members, compareMembers)
	slices.SortFunc(f.revoked, compareRevoked)
	slices.SortFunc(f.quarantine, compareQuarantine)
	slices.SortFunc(f.incidents, compareIncidents)
	slices.SortFunc(f.witnesses, compareQuarantine)
	slices.SortFunc(f.circuits, compareCircuits)
	slices.SortFunc(f.aggregations, compareAggregations)
	slices.SortFunc(f.histories, compareHistories)
	slices.SortFunc(f.settings, compareTenants)
	slices.SortFunc(f.usage, compareUsage)
}

// isSorted says that records stand in that order, each once.
func (f *Frozen) isSorted() bool {
	return isStrictlyAscending(f.jobs, compareJobs) && isStrictlyAscending(f.families, compareFamilies) && isStrictlyAscending(f.keys, compareKeys) &&
		isStrictlyAscending(f.validators, compareValidators) && isStrictlyAscending(f.tokens, compareTokens) && isStrictlyAscending(f.members, compareMembers) &&
		isStrictlyAscending(f.revoked, compareRevoked) && isStrictlyAscending(f.quarantine, compareQuarantine) &&
		isStrictlyAscending(f.incidents, compareIncidents) && isStrictlyAscending(f.witnesses, compareQuarantine) && isStrictlyAscending(f.circuits, compareCircuits) &&
		isStrictlyAscending(f.aggregations, compareAggregations) && isStrictlyAscending(f.histories, compareHistories) &&
		isStrictlyAscending(f.settings, compareTenants) && isStrictlyAscending(f.usage, compareUsage)
}

func compareJobs(a, b *Job) int             { return cmp.Compare(a.AcceptIndex, b.AcceptIndex) }
func compareFamilies(a, b *Family) int      { return cmp.Compare(a.Name, b.Name) }
func compareValidators(a, b *Validator) int { return bytes.Compare(a.ID[:], b.ID[:]) }
func compareTokens(a, b *Token) int         { return cmp.Compare(a.ID, b.ID) }
func compareMembers(a, b *Member) int       { return compareNodes(a.ID, b.ID) }
func compareRevoked(a, b *Revocation) int   { return compareNodes(a.ID, b.ID) }

func isStrictlyAscending[T any](list []T, compare func(a, b T) int) bool {
	for i := 1; i < len(list); i++ {
		if compare(list[i-1], list[i]) >= 0 {
			return false
		}
	}
	return true
}

// AppliedIndex is the index that the state was frozen at.
func (f *Frozen) AppliedIndex() uint64 { return f.applied }

// WriteTo writes the snapshot's only encoding, which ends with the state's digest.
func (f *Frozen) WriteTo(w io.Writer) (int64, error) {
	n, _, err := f.write(w)
	return n, err
}

// Digest is that of the state: equal on all nodes that have applied the same log up to
// the same index. It costs as much as writing the snapshot.
func (f *Frozen) Digest() Digest {
	_, d, _ := f.write(io.Discard) // which never fails
	return d
}

func (f *Frozen) write(w io.Writer) (int64, Digest, error) {
	f.once.Do(f.sort)
	c := wire.NewStreamWriter(w)
	f.serialize(c)
	d := c.Seal()
	return c.Count(), d, c.Err()
}

// ReadSnapshot reads what WriteTo writes, and nothing else.
func ReadSnapshot(r io.Reader) (*State, error) { return readSnapshot(r, maxSnapshotBytes) }

func readSnapshot(r io.Reader, limit int64) (*State, error) {
	f := &Frozen{}
	c := wire.NewStreamReader(r, limit)
	f.serialize(c)
	c.Seal()
	if err := c.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	s, err := f.toState()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	return s, nil
}

func (f *Frozen) serialize(c *wire.Coder) {
	magic := []byte(snapshotMagic)
	c.Fixed(magic, "magic")
	c.U32(&f.version, "version")
	if string(magic) != snapshotMagic || f.version < 1 || f.version > CommandVersion {
		c.Fail("magic, version", fmt.Sprintf("%q version %d, but this program reads versions 1 to %d", magic, f.version, CommandVersion))
	}
	c.Text(&f.cluster, maxNameBytes, "cluster")
	c.U64(&f.applied, "applied index")
	c.Millis(&f.nowMS, "now")
	if f.version >= 2 {
		c.Millis(&f.jump.toMS, "leap")
		c.Millis(&f.jump.atMS, "leap at")
	}
	f.config.serialize(c)
	wire.List(c, &f.voters, MaxVoters, "voters", func(v *NodeID) { c.Fixed(v[:], "voter") })
	f.totals.serialize(c)
	f.keyring.serialize(c)
	serializeRecords(c, &f.families, maxFamilies, "families", (*Family).serialize)
	serializeRecords(c, &f.keys, maxVariants*maxEpochs, "keys", (*Key).serialize)
	serializeRecords(c, &f.validators, maxValidators, "validators", func(v *Validator, c *wire.Coder) {
		v.serialize(c)
		for i := range v.Registrations {
			if r := &v.Registrations[i]; f.version >= 2 {
				c.Millis(&r.AtMS, "registered")
				c.U32(&r.NextLeaf, "next leaf")
			}
		}
	})
	f.serializeMembership(c)
	serializeRecords(c, &f.quarantine, maxQuarantine, "quarantine", (*Quarantine).serialize)
	serializeRecords(c, &f.jobs, maxLiveJobs+MaxFinishedJobs+2*maxPinned, "jobs", func(j *Job, c *wire.Coder) {
		j.serialize(c, f.version)
		if f.version >= 2 {
			c.U64(&j.Epoch, "epoch")
		}
		if f.version >= CircuitsVersion && j.IsRegistered() {
			j.serializeSecurity(c)
			c.Bool(&j.Attached, "attached")
			c.Bool(&j.Fetched, "fetched")
		}
		if f.version >= AggregatesVersion && j.IsAggregate() {
			serializeFamilies(c, &j.Families)
		}
	})
	if f.version >= 2 {
		serializeRecords(c, &f.incidents, maxIncidents, "incidents", (*Incident).serialize)
		serializeRecords(c, &f.witnesses, maxQuarantine, "quarantined witnesses", (*Quarantine).serializeWitness)
	}
	if f.version >= 3 {
		f.control.serialize(c)
	}
	if f.version >= 4 {
		c.U32(&f.minCircuitVersion, "minimum circuit version")
		f.recovery.serialize(c)
		c.Millis(&f.peakMS, "peak")
	}
	if f.version >= CircuitsVersion {
		f.policy.serialize(c)
		serializeRecords(c, &f.circuits, MaxCircuits, "circuits", func(circuit *Circuit, c *wire.Coder) {
			circuit.serialize(c)
			if f.version >= HeavyVersion {
				circuit.Pieces.serialize(c)
			}
		})
	}
	if f.version >= AggregatesVersion {
		serializeRecords(c, &f.aggregations, maxLiveAggregations+maxFinishedAggregations, "aggregations", (*Aggregation).serialize)
		serializeRecords(c, &f.histories, maxHistories, "histories", func(h *History, c *wire.Coder) {
			if h.serialize(c); f.version >= TenantsVersion {
				wire.List(c, &h.EarlierHeads, MaxEarlierHeads, "earlier heads", func(e *Head) { e.serialize(c) })
			}
		})
	}
	if f.version >= TenantsVersion {
		serializeRecords(c, &f.settings, maxTenantSettings, "tenants", (*Tenant).serialize)
		serializeRecords(c, &f.usage, maxUsage, "usage", (*Usage).serialize)
		c.U64(&f.usageBatch, "usage batch")
	}
	if f.version >= CallsVersion {
		f.issuer.serialize(c)
		serializeRecords(c, &f.outcomes, maxOutcomes, "outcomes", (*Outcome).serialize)
		serializeRecords(c, &f.restores, 1, "latest restore", (*AuditEvent).serialize)
	}
	if f.version >= SettingsVersion {
		serializeSettings(c, &f.clusterSettings)
	}
	if f.version >= OverridesVersion {
		wire.List(c, &f.overrides, maxSettings, "overrides", func(o *Override) { o.serialize(c) })
	}
}

func (f *Frozen) serializeMembership(c *wire.Coder) {
	serializeRecords(c, &f.tokens, maxTokens, "tokens", func(k *Token, c *wire.Coder) {
		k.serialize(c)
		if f.version >= 4 {
			c.Text(&k.Pool, maxNameBytes, "pool")
			c.U32(&k.Limit, "limit")
		}
	})
	serializeRecords(c, &f.members, membersMax(f.version), "members", func(m *Member, c *wire.Coder) {
		m.serialize(c)
		if f.version >= 4 {
			c.Text(&m.Pool, maxNameBytes, "pool")
		}
		if f.version >= IssuerVersion && m.Role == RoleVoter {
			c.Fixed(m.Operator[:], "operator")
		}
	})
	serializeRecords(c, &f.revoked, maxRevoked, "revoked", (*Revocation).serialize)
}

// MembershipBytes is the size of the tokens, members and revocations in the snapshot.
func (f *Frozen) MembershipBytes() int {
	c := wire.NewWriter()
	f.serializeMembership(c)
	return len(c.Written())
}

func serializeRecords[T any](c *wire.Coder, list *[]*T, limit int, what string, serialize func(*T, *wire.Coder)) {
	wire.List(c, list, limit, what, func(p **T) {
		if c.Reading() {
			*p = new(T)
		}
		serialize(*p, c)
	})
}
