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

	"rpp-node/cluster/internal/base/wire"
)

// ErrSnapshot is wrapped by every error that ReadSnapshot returns.
var ErrSnapshot = errors.New("invalid snapshot")

const snapshotMagic = "RPPSTATE"

// Snapshot is the state at one log index. It shares its records with the State, which replaces records and never
// modifies them. A Snapshot can therefore be encoded without a lock while further commands are applied.
//
// The fields are those of State, with lists in place of maps. The lists are sorted before they are first written, so
// that equal states have equal encodings. docs/formats/snapshot.md describes the format.
type Snapshot struct {
	cluster              string
	applied              uint64
	nowMS                int64
	jump                 clockJump
	clockPeakMS          int64
	version              uint32 // the version of the Raft log's format, and also of the snapshot's encoding
	config               Configuration
	voters               []NodeID
	totals               Totals
	keyring              GossipKeyring
	dualControl          DualControl
	recovery             recoveryInfo
	minCircuitVersion    uint32
	jobs                 []*Job
	families             []*Family
	keys                 []*Key
	validators           []*Validator
	tokens               []*Token
	members              []*Member
	revoked              []*Revocation
	quarantine           []*Quarantine
	incidents            []*Incident
	quarantinedWitnesses []*Quarantine // a separate list, because version 1 cannot encode these quarantine entries
	circuits             []*Circuit
	circuitPolicy        storedCircuitPolicy

	aggregations []*Aggregation
	histories    []*History

	tenantSettings []*Tenant
	usage          []*Usage
	usageBatch     uint64

	issuer   Issuer
	outcomes []*Outcome
	restores []*AuditEvent

	clusterSettings []Setting
	overrides       []Override

	sortOnce sync.Once // runs sort before the first write
	known    Records   // only while the snapshot is read: the jobs with which it shares memory
}

// Snapshot captures the current state. It is cheap, because it copies only pointers to the records and does not sort
// them.
func (s *State) Snapshot() *Snapshot {
	snap := s.snapshotWithoutBulk()
	snap.jobs = s.Records().jobs
	snap.aggregations = mapValues(s.aggregations)
	snap.usage = mapValues(s.usage)
	return snap
}

// snapshotWithoutBulk omits the records that accumulate over time, which recordSum covers.
func (s *State) snapshotWithoutBulk() *Snapshot {
	snap := &Snapshot{
		cluster:           s.cluster,
		applied:           s.applied,
		nowMS:             s.nowMS,
		jump:              s.jump,
		clockPeakMS:       s.clockPeakMS,
		version:           s.LogVersion(),
		config:            s.config,
		voters:            s.voters,
		totals:            s.totals,
		keyring:           s.keyring,
		dualControl:       s.dualControl,
		recovery:          s.recovery,
		minCircuitVersion: s.minCircuitVersion,
		families:          mapValues(s.families),
		validators:        mapValues(s.validators),
		tokens:            mapValues(s.tokens),
		members:           mapValues(s.members),
		revoked:           mapValues(s.revoked),
		incidents:         mapValues(s.incidents),
		circuits:          mapValues(s.circuits),
		circuitPolicy:     s.circuitPolicy,

		histories: mapValues(s.histories),

		tenantSettings: mapValues(s.tenantSettings),
		usageBatch:     s.usageBatch,

		issuer:   s.issuer,
		outcomes: slices.Clone(s.outcomes),
		restores: s.restores,

		clusterSettings: s.clusterSettings,
		overrides:       s.overrides,
	}
	for _, q := range s.quarantine {
		if q.Kind == QuarantinedWitness {
			snap.quarantinedWitnesses = append(snap.quarantinedWitnesses, q)
		} else {
			snap.quarantine = append(snap.quarantine, q)
		}
	}
	for _, list := range s.keys {
		snap.keys = append(snap.keys, list...)
	}
	return snap
}

func mapValues[K comparable, V any](m map[K]V) []V {
	return slices.AppendSeq(make([]V, 0, len(m)), maps.Values(m))
}

// sort puts the records in the canonical order in which they are written.
func (snap *Snapshot) sort() {
	slices.SortFunc(snap.jobs, compareJobs)
	slices.SortFunc(snap.families, compareFamilies)
	slices.SortFunc(snap.keys, compareKeys)
	slices.SortFunc(snap.validators, compareValidators)
	slices.SortFunc(snap.tokens, compareTokens)
	slices.SortFunc(snap.members, compareMembers)
	slices.SortFunc(snap.revoked, compareRevoked)
	slices.SortFunc(snap.quarantine, compareQuarantine)
	slices.SortFunc(snap.incidents, compareIncidents)
	slices.SortFunc(snap.quarantinedWitnesses, compareQuarantine)
	slices.SortFunc(snap.circuits, compareCircuits)
	slices.SortFunc(snap.aggregations, compareAggregations)
	slices.SortFunc(snap.histories, compareHistories)
	slices.SortFunc(snap.tenantSettings, compareTenants)
	slices.SortFunc(snap.usage, compareUsage)
}

// isSorted reports whether every list is in the canonical order and has no duplicates.
func (snap *Snapshot) isSorted() bool {
	return isStrictlyAscending(snap.jobs, compareJobs) &&
		isStrictlyAscending(snap.families, compareFamilies) &&
		isStrictlyAscending(snap.keys, compareKeys) &&
		isStrictlyAscending(snap.validators, compareValidators) &&
		isStrictlyAscending(snap.tokens, compareTokens) &&
		isStrictlyAscending(snap.members, compareMembers) &&
		isStrictlyAscending(snap.revoked, compareRevoked) &&
		isStrictlyAscending(snap.quarantine, compareQuarantine) &&
		isStrictlyAscending(snap.incidents, compareIncidents) &&
		isStrictlyAscending(snap.quarantinedWitnesses, compareQuarantine) &&
		isStrictlyAscending(snap.circuits, compareCircuits) &&
		isStrictlyAscending(snap.aggregations, compareAggregations) &&
		isStrictlyAscending(snap.histories, compareHistories) &&
		isStrictlyAscending(snap.tenantSettings, compareTenants) &&
		isStrictlyAscending(snap.usage, compareUsage)
}

func compareJobs(a, b *Job) int             { return cmp.Compare(a.AcceptIndex, b.AcceptIndex) }
func compareFamilies(a, b *Family) int      { return cmp.Compare(a.Name, b.Name) }
func compareValidators(a, b *Validator) int { return bytes.Compare(a.ID[:], b.ID[:]) }
func compareTokens(a, b *Token) int         { return cmp.Compare(a.ID, b.ID) }
func compareMembers(a, b *Member) int       { return compareNodeIDs(a.ID, b.ID) }
func compareRevoked(a, b *Revocation) int   { return compareNodeIDs(a.ID, b.ID) }

func isStrictlyAscending[T any](list []T, compare func(a, b T) int) bool {
	for i := 1; i < len(list); i++ {
		if compare(list[i-1], list[i]) >= 0 {
			return false
		}
	}
	return true
}

// AppliedIndex returns the log index at which the snapshot was taken.
func (snap *Snapshot) AppliedIndex() uint64 { return snap.applied }

// WriteTo writes the snapshot's canonical encoding, which ends with the state's digest.
func (snap *Snapshot) WriteTo(w io.Writer) (int64, error) {
	n, _, err := snap.write(w)
	return n, err
}

// Digest returns the digest of the state. It is equal on all nodes that have applied the same log up to the same index.
// It costs as much as writing the snapshot.
func (snap *Snapshot) Digest() Digest {
	_, d, _ := snap.write(io.Discard) // io.Discard never fails.
	return d
}

func (snap *Snapshot) write(w io.Writer) (int64, Digest, error) {
	snap.sortOnce.Do(snap.sort)
	c := wire.NewStreamWriter(w)
	snap.serialize(c)
	d := c.Seal()
	return c.Count(), d, c.Err()
}

// ReadSnapshot decodes a state. It accepts only what WriteTo writes. It does not verify the voters' signatures on
// released proofs; CheckForeign does.
func ReadSnapshot(r io.Reader) (*State, error) { return ReadSnapshotBeside(r, Records{}) }

// ReadSnapshotBeside is like ReadSnapshot, for a caller that holds another state of the cluster. The parts of jobs that
// both states have share their memory.
func ReadSnapshotBeside(r io.Reader, known Records) (*State, error) {
	return readSnapshot(r, maxSnapshotBytes, known)
}

func readSnapshot(r io.Reader, limit int64, known Records) (*State, error) {
	snap := &Snapshot{known: known}
	c := wire.NewStreamReader(r, limit)
	snap.serialize(c)
	c.Seal()
	if err := c.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	s, err := snap.toState()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	return s, nil
}

// serialize writes or reads the snapshot, depending on the direction of c. A field is encoded only from the log version
// that introduced it. The strings name the fields in error messages.
func (snap *Snapshot) serialize(c *wire.Coder) {
	snap.serializeHeader(c)
	c.Text(&snap.cluster, maxNameBytes, "cluster")
	c.U64(&snap.applied, "applied index")
	c.Millis(&snap.nowMS, "now")
	if snap.version >= clockJumpsVersion {
		c.Millis(&snap.jump.toMS, "leap")
		c.Millis(&snap.jump.atMS, "leap at")
	}
	snap.config.serialize(c)
	wire.List(c, &snap.voters, MaxVoters, "voters", func(v *NodeID) { c.Fixed(v[:], "voter") })
	snap.totals.serialize(c)
	snap.keyring.serialize(c)
	serializeRecords(c, &snap.families, maxFamilies, "families", (*Family).serialize)
	serializeRecords(c, &snap.keys, maxVariants*maxEpochs, "keys", (*Key).serialize)
	snap.serializeValidators(c)
	snap.serializeMembership(c)
	serializeRecords(c, &snap.quarantine, maxQuarantine, "quarantine", (*Quarantine).serialize)
	snap.serializeJobs(c)
	if snap.version >= incidentsVersion {
		serializeRecords(c, &snap.incidents, maxIncidents, "incidents", (*Incident).serialize)
		serializeRecords(c, &snap.quarantinedWitnesses, maxQuarantine, "quarantined witnesses", (*Quarantine).serializeWitness)
	}
	if snap.version >= dualControlVersion {
		snap.dualControl.serialize(c)
	}
	if snap.version >= circuitMinimumVersion {
		c.U32(&snap.minCircuitVersion, "minimum circuit version")
	}
	if snap.version >= recoveryInfoVersion {
		snap.recovery.serialize(c)
	}
	if snap.version >= rewindVersion {
		c.Millis(&snap.clockPeakMS, "peak")
	}
	if snap.version >= CircuitsVersion {
		snap.circuitPolicy.serialize(c)
		snap.serializeCircuits(c)
	}
	if snap.version >= AggregatesVersion {
		serializeRecords(c, &snap.aggregations, maxLiveAggregations+maxFinishedAggregations, "aggregations", (*Aggregation).serialize)
		snap.serializeHistories(c)
	}
	if snap.version >= TenantsVersion {
		serializeRecords(c, &snap.tenantSettings, maxTenantSettings, "tenants", (*Tenant).serialize)
		serializeRecords(c, &snap.usage, maxUsage, "usage", (*Usage).serialize)
		c.U64(&snap.usageBatch, "usage batch")
	}
	if snap.version >= CallsVersion {
		snap.issuer.serialize(c)
		serializeRecords(c, &snap.outcomes, maxOutcomes, "outcomes", (*Outcome).serialize)
		serializeRecords(c, &snap.restores, 1, "latest restore", (*AuditEvent).serialize)
	}
	if snap.version >= SettingsVersion {
		serializeSettings(c, &snap.clusterSettings)
	}
	if snap.version >= OverridesVersion {
		wire.List(c, &snap.overrides, maxSettings, "overrides", func(o *Override) { o.serialize(c) })
	}
}

// serializeHeader writes or reads the magic string and the version, and fails c if this program cannot read them.
func (snap *Snapshot) serializeHeader(c *wire.Coder) {
	magic := []byte(snapshotMagic)
	c.Fixed(magic, "magic")
	c.U32(&snap.version, "version")
	if string(magic) != snapshotMagic || snap.version < 1 || snap.version > CommandVersion {
		c.Fail("magic, version", fmt.Sprintf("%q version %d, but this program reads versions 1 to %d", magic, snap.version, CommandVersion))
	}
}

// serializeValidators writes or reads the validators and their registrations.
func (snap *Snapshot) serializeValidators(c *wire.Coder) {
	serializeRecords(c, &snap.validators, maxValidators, "validators", func(v *Validator, c *wire.Coder) {
		v.serialize(c)
		for i := range v.Registrations {
			if snap.version >= signingLeavesVersion {
				r := &v.Registrations[i]
				c.Millis(&r.AtMS, "registered")
				c.U32(&r.NextLeaf, "next leaf")
			}
		}
	})
}

// serializeJobs writes or reads the jobs.
func (snap *Snapshot) serializeJobs(c *wire.Coder) {
	serializeRecords(c, &snap.jobs, maxLiveJobs+MaxFinishedJobs+2*maxPinned, "jobs", func(j *Job, c *wire.Coder) {
		j.serializeRecord(c, snap.version)
		snap.known.share(j)
	})
}

// serializeRecord writes or reads a job in a snapshot, with the fields that later log versions added.
func (j *Job) serializeRecord(c *wire.Coder, version uint32) {
	j.serialize(c, version)
	if version >= keyEpochsVersion {
		c.U64(&j.Epoch, "epoch")
	}
	if version >= CircuitsVersion && j.IsRegistered() {
		j.serializeSecurity(c)
		c.Bool(&j.Attached, "attached")
		c.Bool(&j.Fetched, "fetched")
	}
	if version >= AggregatesVersion && j.IsAggregate() {
		serializeFamilies(c, &j.Families)
	}
}

// serializeCircuits writes or reads the registered circuits.
func (snap *Snapshot) serializeCircuits(c *wire.Coder) {
	serializeRecords(c, &snap.circuits, MaxCircuits, "circuits", func(circuit *Circuit, c *wire.Coder) {
		circuit.serialize(c)
		if snap.version >= HeavyVersion {
			circuit.Pieces.serialize(c)
		}
	})
}

// serializeHistories writes or reads the histories and their earlier heads.
func (snap *Snapshot) serializeHistories(c *wire.Coder) {
	serializeRecords(c, &snap.histories, maxHistories, "histories", func(h *History, c *wire.Coder) {
		h.serialize(c)
		if snap.version >= TenantsVersion {
			wire.List(c, &h.EarlierHeads, MaxEarlierHeads, "earlier heads", func(e *Head) { e.serialize(c) })
		}
	})
}

// serializeMembership writes or reads the join tokens, the members and the revocations.
func (snap *Snapshot) serializeMembership(c *wire.Coder) {
	serializeRecords(c, &snap.tokens, maxTokens, "tokens", func(k *Token, c *wire.Coder) {
		k.serialize(c)
		if snap.version >= poolsVersion {
			c.Text(&k.Pool, maxNameBytes, "pool")
			c.U32(&k.Limit, "limit")
		}
	})
	serializeRecords(c, &snap.members, membersMax(snap.version), "members", func(m *Member, c *wire.Coder) {
		m.serialize(c)
		if snap.version >= poolsVersion {
			c.Text(&m.Pool, maxNameBytes, "pool")
		}
		if snap.version >= IssuerVersion && m.Role == RoleVoter {
			c.Fixed(m.Operator[:], "operator")
		}
	})
	serializeRecords(c, &snap.revoked, maxRevoked, "revoked", (*Revocation).serialize)
}

// MembershipBytes returns the encoded size of the tokens, members and revocations in the snapshot.
func (snap *Snapshot) MembershipBytes() int {
	c := wire.NewWriter()
	snap.serializeMembership(c)
	return len(c.Written())
}

// serializeRecords writes or reads a list of at most limit records. When it reads, it allocates the records.
func serializeRecords[T any](c *wire.Coder, list *[]*T, limit int, what string, serialize func(*T, *wire.Coder)) {
	wire.List(c, list, limit, what, func(p **T) {
		if c.Reading() {
			*p = new(T)
		}
		serialize(*p, c)
	})
}
