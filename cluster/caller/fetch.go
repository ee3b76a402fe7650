package caller

import (
	"bytes"
	"context"

	"connectrpc.com/connect"
	"github.com/zeebo/blake3"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/key"
	"rpp-node/prover/spec"
)

// FetchProof gets the proof of a released job and believes nobody about it: it is the file
// that was released, what the job says is what the job's name stands for, and this program
// verifies the one by the other. The key is derived here, once for each that a caller meets.
func (c *Caller) FetchProof(ctx context.Context, job *rppv1.Job) ([]byte, error) {
	b, err := c.FetchFile(ctx, job.Id, job.ProofDigest)
	if err != nil {
		return nil, err
	}
	if err := c.checkProof(job, b); err != nil {
		return nil, err
	}
	return b, nil
}

// FetchFile gets the file that was released for a job, whatever it is. An empty digest is that
// of whoever answers.
func (c *Caller) FetchFile(ctx context.Context, job, digest []byte) ([]byte, error) {
	resp, err := c.Jobs.FetchProof(ctx, connect.NewRequest(&rppv1.FetchProofRequest{Id: job}))
	if err != nil {
		return nil, err
	}
	b := resp.Msg.ProofFile
	if sum := blake3.Sum256(b); !bytes.Equal(sum[:], resp.Msg.Digest) || len(digest) > 0 && !bytes.Equal(sum[:], digest) {
		return nil, fault.New(fault.CodeCorrupt, "the proof of job %x has digest %x, not the released one", job, sum)
	}
	return b, nil
}

func (c *Caller) checkProof(job *rppv1.Job, file []byte) error {
	s := job.Spec
	if len(s.GetKeyFingerprint()) != 32 || len(s.GetWitnessDigest()) != 32 {
		return fault.New(fault.CodeField, "job %x: its spec is not whole", job.Id)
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
		return fault.New(fault.CodeCorrupt, "job %x: what the cluster says of it is of job %s", job.Id, id)
	}
	if err := c.verifier.Judge(vk, asked, file); err != nil {
		return fault.New(fault.CodeProofRejected, "job %x was released with a file that is no proof of it: %w", job.Id, err)
	}
	return nil
}
