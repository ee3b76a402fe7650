//go:build linux

package process

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// fill takes all but some bytes of a node's disk; free gives them back.
func (r *rig) fill(p *process, leave int64) (free func()) {
	r.tally.count(&r.tally.diskFull)
	path := filepath.Join(p.dir, "filler")
	f, err := os.Create(path)
	if err != nil {
		r.t.Fatal(err)
	}
	defer f.Close()
	block := make([]byte, 64<<10)
	for {
		var s unix.Statfs_t
		if err := unix.Statfs(p.dir, &s); err != nil {
			r.t.Fatal(err)
		}
		left := int64(s.Bavail)*s.Bsize - leave
		if left <= 0 {
			break
		}
		if _, err := f.Write(block[:min(left, int64(len(block)))]); errors.Is(err, unix.ENOSPC) {
			break
		} else if err != nil {
			r.t.Fatal(err)
		}
	}
	return func() {
		if err := os.Remove(path); err != nil {
			r.t.Error(err)
		}
	}
}

// refuses submits new jobs until one is refused for want of space.
func (r *rig) refuses() {
	err := r.await("a refusal for want of space", func() bool {
		ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
		defer cancel()
		body := witness(r.load.size, r.random.Uint64())
		_, err := r.access(tenants[0]).Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: family, Witness: body})
		if err == nil {
			return false
		}
		e := fault.Of(api.FromError(err))
		if e.Kind != fault.NoSpace && e.Kind != fault.Exhausted {
			r.t.Logf("a disk is full: %v", e)
			return false
		}
		if e.RetryAfter == 0 {
			r.t.Errorf("refused without saying when to come again: %v", e)
		}
		return true
	})
	if err != nil {
		r.tally.count(&r.tally.wrong)
		r.t.Error(err)
	}
}

// handsOver waits until another voter has taken over from a leader.
func (r *rig) handsOver(leader *process) {
	err := r.await("a handover by the leader with a full disk", func() bool {
		s, err := r.clusterStatus()
		return err == nil && s.Leader != "" && s.Leader != leader.name
	})
	if err != nil {
		r.tally.count(&r.tally.wrong)
		r.t.Error(err)
	}
}

// diskFull fills disks: a follower's, without which the others go on; the leader's; those of
// a majority; to the headroom, and to the last byte.
func diskFull(r *rig) {
	r.start(6)
	for _, leave := range []int64{freeBytes / 2, 0} {
		for _, c := range []struct {
			name              string
			leader, followers int
		}{
			{"a follower's disk", 0, 1},
			{"the leader's disk", 1, 0},
			{"a majority's disks", 1, 1},
		} {
			l, f := r.leader(), r.follower()
			full := append([]*process{l}[:c.leader], []*process{f}[:c.followers]...)
			var frees []func()
			for _, p := range full {
				frees = append(frees, r.fill(p, leave))
			}
			if c.leader > 0 {
				r.handsOver(l)
			}
			if len(full) > 1 {
				r.refuses()
			}
			time.Sleep(time.Second)
			for _, p := range full {
				if reason := p.unexpected(); reason != "" {
					r.tally.count(&r.tally.wrong)
					r.t.Errorf("%s, %d bytes left: %s", c.name, leave, reason)
				}
			}
			for _, free := range frees {
				free()
			}
			r.recovered("%s full to %d bytes, and free again", c.name, leave)
			for _, p := range full {
				if !p.alive() {
					r.restart(p)
				}
			}
		}
	}
}
