package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

// Replica is the set of artifacts on one node.
type Replica struct {
	Machine   *fsm.Machine // nil on a worker
	Name      string
	ID        fsm.NodeID
	Now       func() time.Time
	Logger    *slog.Logger
	Data      *store.DB
	Artifacts *artifact.Store
	Peers     Peers
	// Policy returns what decides the tenants' limits. It reads the replicated state, so it must not be called in a view.
	Policy func() Policy

	Observer Observer
	// KeysChanged asks the key cache to fetch the keys that it lacks.
	KeysChanged func()
	// CatchUp waits until this voter has the leader's state. RepairLoop needs it.
	CatchUp func(context.Context) error

	// Inventory lists the artifacts that this voter lacks. RepairLoop keeps it current.
	Inventory Inventory

	channels signals
	suspects suspects
	ledger   ledger
}

// Observer counts the events of a Replica.
type Observer interface {
	// Refused counts an artifact that does not match its digest.
	Refused(what, family, why string, details ...any)
	// Recovered counts an artifact that was fetched from another node.
	Recovered(kind, digest string)
}

// ArtifactError adds the error code for users to an error of the artifact store.
func ArtifactError(err error) error {
	switch {
	case errors.Is(err, artifact.ErrNotFound):
		return fault.New(fault.CodeNotFound, "%w", err)
	case errors.Is(err, artifact.ErrCorrupt):
		return fault.New(fault.CodeCorrupt, "%w", err)
	}
	return err
}

// StoreWitness stores a witness on this node and returns when the disk has synced. This node must have computed
// the digest itself.
func (rep *Replica) StoreWitness(digest fsm.Digest, b []byte) error {
	if err := rep.Admit(int64(len(b))); err != nil {
		return rep.DiskError(err)
	}
	return rep.DiskError(rep.Artifacts.PutWitness(artifact.Digest(digest), b))
}

// DiskError adds the error code for users to an error about a full disk or an exceeded quota.
func (rep *Replica) DiskError(err error) error {
	if artifact.IsOutOfSpace(err) {
		return diskFull("node "+rep.Name, err)
	}
	return err
}

func diskFull(where string, err error) *fault.Error {
	return fault.New(fault.CodeDiskFull, "%s: %w", where, err).After(5 * time.Second)
}

// sealedFile describes a witness, or the blob of a circuit if the job is zero.
func sealedFile(job fsm.JobID, digest fsm.Digest, b []byte) fsm.File {
	f := fsm.File{Kind: fsm.WitnessArtifact, Digest: digest, Bytes: uint64(len(b)), Job: job}
	if job == (fsm.JobID{}) {
		f.Kind = fsm.CircuitArtifact
	}
	return f
}

// storeFor is StoreWitness for a file that counts against a tenant's quota.
func (rep *Replica) storeFor(tenant string, job fsm.JobID, digest fsm.Digest, b []byte) error {
	return rep.storeCharged(tenant, sealedFile(job, digest, b), func() error { return rep.StoreWitness(digest, b) })
}

// StoreWitnessOn stores a tenant's witness on a voter, which may be this node. It does not read b after it has returned.
func (rep *Replica) StoreWitnessOn(ctx context.Context, voter fsm.NodeID, tenant string, job fsm.JobID, digest fsm.Digest, b []byte) error {
	if voter == rep.ID {
		return rep.storeFor(tenant, job, digest, b)
	}
	c, ok := rep.Peers.Of(voter)
	if !ok {
		return fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	_, err := c.Peer.StoreWitness(replicating(ctx), &internalv1.StoreWitnessRequest{Witness: b, Digest: digest[:], Job: job[:], Tenant: tenant})
	if err != nil {
		return api.FromError(err)
	}
	return nil
}

// replicating returns the context of a call that sends a file to another voter.
func replicating(ctx context.Context) context.Context {
	return api.WithStallLimit(ctx, api.StallLimit{After: replicateTimeout, Name: "replication between voters"})
}

// Witness returns a witness. If the local copy is missing or damaged, it is fetched from another node.
func (rep *Replica) Witness(ctx context.Context, digest fsm.Digest) ([]byte, error) {
	return rep.read(ctx, artifact.Witness, digest)
}

// Proof is Witness for a released proof file.
func (rep *Replica) Proof(ctx context.Context, digest fsm.Digest) ([]byte, error) {
	return rep.read(ctx, artifact.Proof, digest)
}

func (rep *Replica) read(ctx context.Context, kind artifact.Kind, digest fsm.Digest) ([]byte, error) {
	b, err := rep.Artifacts.Get(artifact.Digest(digest))
	if err == nil {
		return b, nil
	}
	if !errors.Is(err, artifact.ErrNotFound) && !errors.Is(err, artifact.ErrCorrupt) {
		return nil, err
	}
	if rep.isWriting(digest) { // A download would have to wait for that write.
		if b, err := rep.readRemote(ctx, digest, err); err == nil {
			return b, nil
		}
	}
	if err := rep.Fetch(ctx, kind, digest); artifact.IsOutOfSpace(err) {
		return rep.readRemote(ctx, digest, rep.DiskError(err))
	} else if err != nil {
		rep.Inventory.suspect(digest)
		return nil, fmt.Errorf("reading the %s: %w", kind, err)
	}
	rep.Observer.Recovered(kind.String(), digest.String())
	b, err = rep.Artifacts.Get(artifact.Digest(digest))
	return b, ArtifactError(err)
}
