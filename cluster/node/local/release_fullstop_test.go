package local

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// After a full stop, one voter of an old cluster cannot announce its version. The cluster serves what it has stored, but
// refuses changes until that voter has returned or is removed. The leader then finalises by itself.
func TestFullStopUpgradeWaitsForEveryVoter(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	const absent = "voter-3"
	for release, returns := range map[string]bool{"204ec010": true, "b6e17a1": false} {
		t.Run(release, func(t *testing.T) {
			dir := t.TempDir()
			unpack(t, filepath.Join("testdata", release+".tar.zst"), dir)
			claimSavedPorts(t, dir)
			ctx, cancel := context.WithTimeout(t.Context(), testLimit)
			defer cancel()
			var back atomic.Bool
			began := time.Now()
			w := must(newWorld(ctx, dir, 3, 1, func(o *Options) {
				o.Cluster, o.Now = "dev", func() time.Time { return released[release].made.Add(time.Since(began)) }
				o.Dial = func(ctx context.Context, from, address string) (net.Conn, error) {
					if from == absent && !back.Load() {
						return nil, errors.New("the voter is cut off")
					}
					return dialTCP(ctx, from, address)
				}
			}))(t)
			defer w.end()
			w.serves(ctx, t, dir)
			w.refusesChanges(ctx, t)
			w.awaitLogVersion(ctx, t, released[release].logVersion)

			if returns {
				back.Store(true)
			} else {
				must(w.op.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: absent, Force: true}))(t)
			}
			w.awaitLogVersion(ctx, t, fsm.PeerVersionMin)
			w.goesOn(ctx, t)
		})
	}
}

// refusesChanges fails unless a job and an operator's change are refused with the remedy.
func (w *world) refusesChanges(ctx context.Context, t *testing.T) {
	t.Helper()
	acme, witness := w.validator(ctx, t, "acme"), w.witness(t)
	for what, call := range map[string]func(context.Context) error{
		"a job": func(ctx context.Context) error {
			return errorOf(acme.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: witness, ChainId: acme.Membership.ChainID}))
		},
		"a token": func(ctx context.Context) error {
			return errorOf(w.op.Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: "worker"}))
		},
	} {
		poll.Until(ctx, t, what+" is refused", poll.DefaultLimit, func() error {
			ctx, cancel := context.WithTimeout(ctx, 3*time.Second) // The client retries this refusal.
			defer cancel()
			refusal := api.FromError(call(ctx))
			if refusal == nil {
				t.Fatalf("%s is accepted", what)
			}
			if refusal.Code != fault.CodeStarting || !strings.Contains(refusal.Remedy, "start every voter") {
				return refusal
			}
			return nil
		})
	}
}

// awaitLogVersion also checks that the status reports a version at which the cluster refuses changes, and no other.
func (w *world) awaitLogVersion(ctx context.Context, t *testing.T, want uint32) {
	t.Helper()
	poll.Until(ctx, t, fmt.Sprint("the log has version ", want), poll.DefaultLimit, func() error {
		s, err := w.op.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err != nil {
			return err
		}
		reported := slices.ContainsFunc(s.Findings, func(f *rppv1.HealthFinding) bool { return f.Cause == string(health.OldRelease) })
		if s.LogVersion != want || reported != (want < fsm.PeerVersionMin) {
			w.op.Avoid(w.op.Address(), "") // The answer may come from the voter that is cut off.
			return fmt.Errorf("version %d, with the findings %v", s.LogVersion, s.Findings)
		}
		return nil
	})
}
