package backup

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// target is a cluster in memory that records what a restore sends.
type target struct {
	rppv1connect.UnimplementedClusterServiceHandler
	files   map[fsm.Digest][]byte
	uploads []bool // whether each is the blob of a circuit
	calls   int
	refusal fault.Code // the answer to every file
	state   []byte
	present []byte // the cluster's own state, as Backup sends it
}

func (c *target) Backup(_ context.Context, _ *rppv1.BackupRequest, stream rppv1connect.ClusterServiceBackupServerStream) error {
	digest := fsm.DigestOf(c.present)
	return stream.Send(&rppv1.BackupResponse{Data: c.present, Digest: digest[:]})
}

func (c *target) RoundTrip(r *http.Request) (*http.Response, error) {
	c.calls++
	mux := http.NewServeMux()
	services := connect.NewServer()
	rppv1connect.RegisterClusterServiceHandler(services, c)
	connecthttp.Mount(mux, services, connecthttp.WithReadMaxBytes(0))
	w := httptest.NewRecorder()
	mux.ServeHTTP(w, r)
	return w.Result(), nil
}

func (c *target) RestoreProof(_ context.Context, r *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error) {
	if c.refusal != "" {
		detail, err := connectproto.NewErrorDetail(&rppv1.ErrorDetail{Code: string(c.refusal)})
		if err != nil {
			return nil, err
		}
		return nil, connect.NewError(connect.CodeFailedPrecondition, "").WithDetail(detail)
	}
	digest := fsm.Digest(r.Digest)
	if len(r.ProofFile) > 0 {
		c.files[digest] = r.ProofFile
		c.uploads = append(c.uploads, r.CircuitBlob)
	}
	return &rppv1.RestoreProofResponse{Stored: c.files[digest] != nil}, nil
}

func (c *target) Restore(_ context.Context, stream rppv1connect.ClusterServiceRestoreServerStream) (*rppv1.RestoreResponse, error) {
	for m, err := range api.Messages(stream) {
		if err != nil {
			return nil, err
		}
		c.state = append(c.state, m.Data...)
	}
	return &rppv1.RestoreResponse{}, nil
}

// restore sends the sample to the target, as an operator of the named cluster.
func (c *target) restore(t *testing.T, s *sample, cluster string) (restored *Restored, err error) {
	report, err := check(bytes.NewReader(s.file), Options{})
	must(t, err)
	c.present = s.file[:s.stateEnd]
	synctest.Test(t, func(t *testing.T) {
		client := api.NewClient(api.ClientConfig{HTTP: &http.Client{Transport: c}, Addresses: []string{"voter.invalid:1"}, Once: true})
		operator := &caller.Caller{Client: client, Identity: identity.Identity{Cluster: cluster}}
		restored, err = Client{Operator: operator, Timeout: time.Minute}.Restore(t.Context(), report)
	})
	return restored, err
}

func TestAnotherClusterGetsNothingOfABackup(t *testing.T) {
	s := newSample(t, false, randomBlobs(10, 20))
	for _, cluster := range []string{"other", "tes", "test2", ""} {
		c := &target{files: map[fsm.Digest][]byte{}}
		if _, err := c.restore(t, s, cluster); !fault.Is(err, fault.CodeBackup) || c.calls > 0 {
			t.Errorf("cluster %q has got %d calls: %v", cluster, c.calls, err)
		}
	}
}

func TestRestoreSendsTheMissingFilesAndTheState(t *testing.T) {
	blobs := randomBlobs(10, 20, 30)
	for proofs, s := range map[int]*sample{0: newSample(t, false, blobs), 2: newSampleOfProofs(t, blobs)} {
		c := &target{files: map[fsm.Digest][]byte{fsm.DigestOf(blobs[1]): blobs[1]}}
		restored, err := c.restore(t, s, "test")
		must(t, err)
		if !slices.Equal(c.uploads, []bool{proofs == 0, proofs == 0}) || !maps.EqualFunc(c.files, s.blobs, bytes.Equal) {
			t.Errorf("after the uploads %v, the cluster has %d files", c.uploads, len(c.files))
		}
		if !bytes.Equal(c.state, s.file[:s.stateEnd]) || restored.Proofs != proofs {
			t.Errorf("the cluster has got a state of %d bytes, and the result is %+v", len(c.state), restored)
		}
	}
}

// A state without its files would refer to proofs that no voter has.
func TestStateStaysIfAFileIsRefused(t *testing.T) {
	c := &target{refusal: fault.CodeDiskFull}
	if _, err := c.restore(t, newSample(t, false, randomBlobs(10)), "test"); !fault.Is(err, fault.CodeDiskFull) || c.state != nil {
		t.Errorf("the cluster has got a state of %d bytes: %v", len(c.state), err)
	}
}
