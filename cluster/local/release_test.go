package local

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"connectrpc.com/connect"
	"github.com/klauspost/compress/zstd"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// released are the data of clusters that releases have left behind, each made once by
// testdata/make-release-data.sh, and when that was: certificates are judged by a clock that
// goes on from there.
var released = map[string]time.Time{
	"b6e17a1": time.Date(2026, 12, 21, 10, 5, 30, 0, time.UTC),
}

// unpack writes an archive's files below a directory.
func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f, zstd.WithDecoderMaxWindow(64<<20))
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, h.FileInfo().Mode())
		} else {
			var b []byte
			if b, err = io.ReadAll(r); err == nil {
				err = os.WriteFile(path, b, h.FileInfo().Mode())
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// What a cluster of a release has stored opens whole: every proof is served, byte for byte,
// and verifies; what was accepted is proved; the audit logs hold; validators and operators
// are who they were; and the cluster goes on, before and after its log is finalised.
func TestDataOfReleasesOpen(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	for name, made := range released {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			unpack(t, filepath.Join("testdata", name+".tar.zst"), dir)
			for _, node := range []string{"voter-1", "voter-2", "voter-3"} {
				checkAudit(t, filepath.Join(dir, node, "data"))
			}
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			w, err := newWorld(ctx, dir, 3, 1, func(o *Options) {
				o.Cluster, o.Now = "dev", func() time.Time { return made.Add(time.Since(began)) }
			})
			if err != nil {
				t.Fatal(err)
			}
			defer w.end()
			w.serves(ctx, t, dir)
			w.goesOn(ctx, t)
			eventually(ctx, t, "every voter has announced what it reads", 30*time.Second, func() error {
				s, err := w.op.Cluster.Status(ctx, connect.NewRequest(&rppv1.StatusRequest{}))
				if err == nil && s.Msg.LogVersionReadable < fsm.CommandVersion {
					err = fmt.Errorf("version %d", s.Msg.LogVersionReadable)
				}
				return err
			})
			var f *connect.Response[rppv1.FinaliseResponse]
			eventually(ctx, t, "every worker has, too", 30*time.Second, func() (err error) {
				f, err = w.op.Cluster.Finalise(ctx, connect.NewRequest(&rppv1.FinaliseRequest{}))
				return err
			})
			if f.Msg.Former != 1 || f.Msg.LogVersion != fsm.CommandVersion {
				t.Errorf("finalised from %d to %d", f.Msg.Former, f.Msg.LogVersion)
			}
			w.goesOn(ctx, t)
			for _, node := range w.Names()[:3] { // one by one, from its own disk
				if err := w.Stop(node); err != nil {
					t.Fatal(err)
				}
				if err := w.Restart(ctx, node); err != nil {
					t.Fatal(err)
				}
			}
			if w.log.count(`msg="another voter leads before this one stops"`) == 0 {
				t.Error("all voters were stopped, and none has handed over")
			}
			w.serves(ctx, t, dir)
		})
	}
}

func checkAudit(t *testing.T, dir string) {
	t.Helper()
	db, err := store.Open(store.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	log, err := audit.New(db, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Verify(1, 0, func(f audit.Fault) bool { t.Errorf("%s: %s", dir, f); return true }); err != nil {
		t.Fatal(err)
	}
}

// serves fails unless every job that was submitted is there, with the proof that its
// validator was given then.
func (w *world) serves(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	v := w.validator(ctx, t, "acme")
	for _, family := range []string{"transaction", "state", "pruning", "uptime", "consensus"} {
		want, err := os.ReadFile(filepath.Join(dir, "proofs", family+".proof"))
		if err != nil {
			t.Fatal(err)
		}
		j, err := v.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{IdempotencyKey: family + "-1"}))
		if err != nil {
			t.Errorf("%s: %v", family, api.FromError(err))
			continue
		}
		_, got, err := finish(ctx, v, j.Msg.Job.Id)
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: another proof than the one that was released: %v", family, err)
			continue
		}
		r, err := v.Jobs.Verify(ctx, connect.NewRequest(&rppv1.VerifyRequest{ProofFile: got}))
		if err != nil || !r.Msg.Accepted {
			t.Errorf("%s: the proof is refused: %v, %v", family, r, api.FromError(err))
		}
	}
}

// goesOn fails unless what was accepted is proved, and something new as well.
func (w *world) goesOn(ctx context.Context, t *testing.T) {
	t.Helper()
	if _, err := w.op.Cluster.Drain(ctx, connect.NewRequest(&rppv1.DrainRequest{Node: "worker-1", Undo: true})); err != nil {
		t.Fatal(api.FromError(err))
	}
	v := w.validator(ctx, t, "acme")
	j, err := v.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{IdempotencyKey: "pruning-2"}))
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	if _, _, err := finish(ctx, v, j.Msg.Job.Id); err != nil {
		t.Error(err)
	}
	if _, _, err := proofOf(ctx, v, w.witness(t)); err != nil {
		t.Error(err)
	}
}
