package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// The three voters that release 0.6.0 has left behind start with different retentions in their files. The longest applies
// whichever voter leads, and no file changes it after the cluster is finalised.
func TestUpgradeKeepsTheLongestRetention(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	const release, day = "d261b906", config.Duration(24 * time.Hour)
	retentions := map[string]config.Duration{"voter-1": day, "voter-2": 365 * day, "voter-3": 90 * day}
	for leader := range retentions {
		t.Run(leader, func(t *testing.T) {
			dir := t.TempDir()
			unpack(t, filepath.Join("testdata", release+".tar.zst"), dir)
			claimSavedPorts(t, dir)
			ctx, cancel := context.WithTimeout(t.Context(), testLimit)
			defer cancel()
			var edited atomic.Bool
			began := time.Now()
			w := must(newWorld(ctx, dir, 3, 1, func(o *Options) {
				o.Cluster, o.Now = "dev", func() time.Time { return released[release].made.Add(time.Since(began)) }
				usual := o.Adapt
				o.Adapt = func(name string, c *config.Config) {
					usual(name, c)
					if retention, isVoter := retentions[name]; isVoter {
						c.Store.KeepProofs = retention
					}
					if edited.Load() {
						c.Store.KeepProofs = 366 * day
					}
				}
			}))(t)
			defer w.end()
			longest := func(s *rppv1.Setting) bool {
				return s.Value == retentions["voter-2"].String() && len(s.Unreported) == 0
			}
			w.awaitRetention(ctx, t, "the longest retention applies", longest)
			w.endsDualControl(ctx, t)
			poll.Until(ctx, t, leader+" leads", poll.DefaultLimit, func() error {
				if w.leaderName(ctx, t) == leader {
					return nil
				}
				_, err := w.op.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{Node: leader})
				return cmp.Or(err, errors.New("another voter has led"))
			})
			w.awaitRetention(ctx, t, "the new leader keeps it", longest)

			poll.Until(ctx, t, "the cluster is finalised", poll.DefaultLimit, func() error {
				// The call finalises only the version that every voter has announced so far.
				resp, err := w.op.Cluster.Finalise(ctx, &rppv1.FinaliseRequest{})
				if err == nil && resp.LogVersion != fsm.CommandVersion {
					err = fmt.Errorf("the log version is %d", resp.LogVersion)
				}
				return err
			})
			w.awaitRetention(ctx, t, "every voter reports", longest)
			// Any change of a setting first completes the migration.
			must(w.op.Cluster.SetSetting(ctx, &rppv1.SetSettingRequest{Key: "limits.split_max", Value: "8"}))(t)
			edited.Store(true)
			if err := w.Stop("voter-2"); err != nil {
				t.Fatal(err)
			}
			if err := w.Restart(ctx, "voter-2"); err != nil {
				t.Fatal(err)
			}
			w.awaitRetention(ctx, t, "the edit gets only a note", func(s *rppv1.Setting) bool { return longest(s) && s.Differing["voter-2"] != "" })
		})
	}
}

func (w *world) awaitRetention(ctx context.Context, t *testing.T, what string, holds func(*rppv1.Setting) bool) {
	t.Helper()
	poll.Until(ctx, t, what, poll.DefaultLimit, func() error {
		status, err := w.op.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err == nil && !slices.ContainsFunc(status.Settings, func(s *rppv1.Setting) bool { return s.Key == "store.keep_proofs" && holds(s) }) {
			err = fmt.Errorf("the settings are %v", status.Settings)
		}
		return err
	})
}
