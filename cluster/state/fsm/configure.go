package fsm

import (
	"math"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// This file has two cluster-wide records and the commands that change them: the Configuration, with the limits on jobs,
// and the GossipKeyring, which tracks the rotation of the key that encrypts gossip between nodes.

// Configuration has the limits that affect how commands are applied. They are replicated, because all voters must make
// the same decisions.
type Configuration struct {
	JobsPerTenantMax uint32 // the live jobs of one tenant, unless the tenant has a limit of its own
	LiveJobsMax      uint32 // the live jobs of the whole cluster
	FinishedJobsMax  uint32 // the finished jobs that are kept; see trimFinished
	RetentionMS      int64  // how long a finished job and its proof are normally kept
}

func (c *Configuration) serialize(w *wire.Coder) {
	w.U32(&c.JobsPerTenantMax, "jobs per tenant")
	w.U32(&c.LiveJobsMax, "live jobs")
	w.U32(&c.FinishedJobsMax, "finished jobs")
	w.Millis(&c.RetentionMS, "retention")
}

func (c *Configuration) check() *fault.Error {
	within := func(v, limit uint32) bool { return v >= 1 && v <= limit }
	switch {
	case !within(c.JobsPerTenantMax, maxLiveJobs):
		return fault.New(fault.CodeField, "jobs per tenant: must be between 1 and %d", maxLiveJobs)
	case !within(c.LiveJobsMax, maxLiveJobs):
		return fault.New(fault.CodeField, "live jobs: must be between 1 and %d", maxLiveJobs)
	case !within(c.FinishedJobsMax, MaxFinishedJobs):
		return fault.New(fault.CodeField, "finished jobs: must be between 1 and %d", MaxFinishedJobs)
	case c.RetentionMS < 1 || c.RetentionMS > MaxRetention.Milliseconds():
		return fault.New(fault.CodeField, "retention: must be between 1 ms and %s", MaxRetention)
	}
	return nil
}

// The keys of the cluster settings that are fields of the Configuration.
const (
	RetentionKey     = "store.keep_proofs"
	LiveJobsKey      = "limits.queue_jobs"
	JobsPerTenantKey = "limits.tenant_jobs"
)

// Setting returns the value of the field that corresponds to one of the keys above. It returns the retention in
// nanoseconds. Setting returns false if the key names no field.
func (c Configuration) Setting(key string) (uint64, bool) {
	switch key {
	case RetentionKey:
		return uint64(time.Duration(c.RetentionMS) * time.Millisecond), true
	case LiveJobsKey:
		return uint64(c.LiveJobsMax), true
	case JobsPerTenantKey:
		return uint64(c.JobsPerTenantMax), true
	}
	return 0, false
}

// With returns a copy of the configuration in which the field for a setting's key has that value, in the units of
// Setting. It returns false if the key names no field.
func (c Configuration) With(key string, value uint64) (Configuration, bool) {
	count := uint32(min(value, math.MaxUint32))
	switch key {
	case RetentionKey:
		c.RetentionMS = RetentionMS(time.Duration(value))
	case LiveJobsKey:
		c.LiveJobsMax = count
	case JobsPerTenantKey:
		c.JobsPerTenantMax = count
	default:
		return c, false
	}
	return c, true
}

// RetentionMS converts a retention to milliseconds, limited to the longest that Configure accepts.
func RetentionMS(d time.Duration) int64 { return min(d, MaxRetention).Milliseconds() }

// Configure replaces the configuration. A field for which an operator has set an Override keeps its value. Lowering a
// limit does not end the jobs that already exceed it.
type Configure struct {
	Header
	Configuration
}

func (*Configure) kind() kind { return kindConfigure }

func (c *Configure) serialize(w *wire.Coder) { c.Configuration.serialize(w) }

func (c *Configure) apply(t *transition) *fault.Error {
	if err := c.check(); err != nil {
		return err
	}
	next := t.withOverrides(c.Configuration)
	if t.config == next {
		return nil
	}
	t.config = next
	t.emit(Event{Kind: ConfigurationChanged})
	return nil
}

// KeyringStep is the latest completed step of a rotation of the gossip key.
type KeyringStep uint8

// The steps of a rotation. A step begins only when every node has completed the previous step.
const (
	KeyInstalled KeyringStep = iota + 1 // the nodes have the new key
	KeyUsed                             // the nodes encrypt with the new key
	KeyRemoved                          // the nodes have removed the old key, so the rotation is complete
)

// GossipKeyring records the progress of the latest rotation of the gossip key. It has only the digests of keys, never a
// key.
type GossipKeyring struct {
	Version    uint64 // grows by one with each rotation; 0 until the first Keyring command
	Step       KeyringStep
	KeyDigests []Digest
}

func (k *GossipKeyring) serialize(w *wire.Coder) {
	w.U64(&k.Version, "keyring version")
	wire.Enum(w, &k.Step, 0, KeyRemoved, "keyring step")
	wire.List(w, &k.KeyDigests, maxKeyDigests, "key digests", func(d *Digest) { w.Fixed(d[:], "key digest") })
}

// Keyring is the command that records the next step of a rotation, or the start of a new rotation.
type Keyring struct {
	Header
	GossipKeyring
}

func (*Keyring) kind() kind { return kindKeyring }

func (c *Keyring) serialize(w *wire.Coder) { c.GossipKeyring.serialize(w) }

func (c *Keyring) apply(t *transition) *fault.Error {
	k := t.keyring
	if c.Version == k.Version && c.Step == k.Step && slices.Equal(c.KeyDigests, k.KeyDigests) {
		return nil
	}
	// A rotation that has only installed its key may be abandoned for a new rotation. Once the key is in use, only the
	// next step is safe. The first Keyring command of a cluster may record any step.
	isSafeStart := c.Step == KeyInstalled && k.Step != KeyUsed
	startsRotation := c.Version == k.Version+1 && (k.Version == 0 || isSafeStart)
	isNextStep := c.Version == k.Version && c.Step == k.Step+1
	if c.Step == 0 || len(c.KeyDigests) == 0 {
		return fault.New(fault.CodeField, "keyring: step and keys must not be empty")
	}
	if !startsRotation && !isNextStep {
		return fault.New(fault.CodeKeyring, "keyring: version %d step %d does not follow version %d step %d", c.Version, c.Step, k.Version, k.Step)
	}
	t.keyring = GossipKeyring{c.Version, c.Step, slices.Clone(c.KeyDigests)}
	t.emit(Event{Kind: KeyringChanged})
	return nil
}
