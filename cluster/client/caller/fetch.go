package caller

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/key"
)

// FetchProof downloads the proof of a released job without trusting the cluster. It checks that the file has the
// released digest, that the job's spec matches the job's ID, and that the proof verifies against the spec. Each
// verifying key is derived locally, once per Caller. The definition of a registered circuit is downloaded, and checked
// against the fingerprint in the spec. A superseded version of a built-in circuit is refused unless minVersion accepts
// it, which 0 never does. The proof of a node of an aggregation is an aggregate file, whose leaves are not checked.
func (c *Caller) FetchProof(ctx context.Context, job *rppv1.Job, minVersion uint32) ([]byte, error) {
	switch job.GetSpec().GetFamily() {
	case spec.Registered:
		return c.fetchRegistered(ctx, job)
	case spec.Aggregate:
		file, _, err := c.fetchNode(ctx, job)
		return file, err
	}
	b, err := c.FetchFile(ctx, job.Id, job.ProofDigest)
	if err != nil {
		return nil, err
	}
	if err := c.checkProof(job, b, minVersion); err != nil {
		return nil, err
	}
	return b, nil
}

// FetchFile downloads the file that was released for a job, and checks its digest. Whoever uses the file must verify
// it, because a slow voter passes on the leader's answer. If digest is empty, only the digest in the answer is checked.
// The proof does not count as fetched before ConfirmFetched.
func (c *Caller) FetchFile(ctx context.Context, job, digest []byte) ([]byte, error) {
	resp, err := c.Jobs.FetchProof(api.WillVerify(ctx), &rppv1.FetchProofRequest{Id: job, WillConfirm: true})
	if err != nil {
		return nil, err
	}
	b := resp.ProofFile
	if sum := blake3.Sum256(b); !bytes.Equal(sum[:], resp.Digest) || len(digest) > 0 && !bytes.Equal(sum[:], digest) {
		return nil, fault.New(fault.CodeCorrupt, "the proof of job %x has digest %x, which differs from the released digest", job, sum)
	}
	return b, nil
}

// confirmTimeout is how long a confirmation may delay a fetch that has already succeeded.
const confirmTimeout = 5 * time.Second

// ConfirmFetched tells the cluster that the proofs of these jobs have reached their user, so that it may delete them
// before they expire. It reports no error, because a lost confirmation only keeps the proofs for longer.
func (c *Caller) ConfirmFetched(ctx context.Context, jobs ...[]byte) {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	// A slow follower may not know of the release yet, so it must forward this call like the download.
	_, _ = c.Jobs.FetchProof(api.WillVerify(ctx), &rppv1.FetchProofRequest{ConfirmedIds: jobs})
}

func (c *Caller) checkProof(job *rppv1.Job, file []byte, minVersion uint32) error {
	s := job.Spec
	if len(s.GetKeyFingerprint()) != 32 || len(s.GetWitnessDigest()) != 32 {
		return fault.New(fault.CodeField, "job %x: the spec is incomplete", job.Id)
	}
	fingerprint := key.Digest(s.KeyFingerprint)
	vk, err := c.keys.Named(s.Family, s.Variant, s.Profile, s.Hash, fingerprint)
	if err != nil {
		return fault.New(fault.CodeProofRejected, "job %x: %w", job.Id, err)
	}
	asked := &spec.Spec{
		Family: s.Family, Variant: s.Variant, Profile: s.Profile, Hash: s.Hash, Field: vk.Field, ChainID: s.ChainId,
		Fingerprint: fingerprint, Publics: jobspec.Elements(vk.Field, s.Publics), Witness: [32]byte(s.WitnessDigest),
	}
	if err := asked.Check(); err != nil {
		return fault.New(fault.CodeField, "job %x: %w", job.Id, err)
	}
	if id := asked.ID(); !bytes.Equal(id[:], job.Id) {
		return fault.New(fault.CodeCorrupt, "job %x: the cluster returned the spec of job %s", job.Id, id)
	}
	if err := c.judge(job, vk, asked, file); err != nil {
		return err
	}
	return checkMinVersion(job, vk, minVersion)
}

// checkMinVersion takes the version from the key that was derived locally, because the job's ID does not cover the
// version that the cluster reports.
func checkMinVersion(job *rppv1.Job, vk *key.Verifying, minVersion uint32) error {
	err := family.CheckMinVersion(vk, minVersion)
	if rejection, ok := errors.AsType[*engine.Rejection](err); ok {
		message := fmt.Sprintf("job %x: %v", job.Id, rejection.Err)
		return &fault.Error{Kind: fault.Rejected, Code: fault.Code(rejection.Code), Message: message, Err: rejection.Err}
	}
	return err
}

// judge applies the security floor that the cluster had when this identity joined. A cluster cannot lower that floor
// for its client, but the client's user can, by naming a profile.
func (c *Caller) judge(job *rppv1.Job, vk *key.Verifying, asked *spec.Spec, file []byte) error {
	err := c.verifier.Judge(vk, asked, file)
	if rejection := (*engine.Rejection)(nil); errors.As(err, &rejection) && rejection.Code == family.CodeFloor {
		if _, named := c.namedProfiles.Load(asked.Profile); !named {
			refusal := fault.New(fault.CodeFloor, "the proof of job %x is below the security floor that the cluster had when this identity joined: %w", job.Id, err)
			refusal.Remedy = "submit the job again with --profile " + asked.Profile + ", or use an identity that has joined under a lower floor"
			return refusal
		}
		err = family.NewVerifier(0).Judge(vk, asked, file)
	}
	if err != nil {
		return fault.New(fault.CodeProofRejected, "job %x was released with a file that is not a valid proof of the job: %w", job.Id, err)
	}
	return nil
}
