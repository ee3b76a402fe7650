package node

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/test/fakedisk"
)

// promiseAfter is how long the status must have been healthy before an operator may rely on it.
const promiseAfter = time.Minute

// healthy reports whether a leader calls the cluster healthy.
func (s *story) healthy() bool {
	n := s.leading()
	if n == nil {
		return false
	}
	status, err := n.ClusterStatus(s.ctx)
	return err == nil && status.Health == health.Healthy.String()
}

// staysHealthy reports whether the status is healthy for promiseAfter, from some moment within the grace on.
func (s *story) staysHealthy(grace time.Duration) bool {
	began := time.Now()
	for since := began; time.Since(since) < promiseAfter; time.Sleep(time.Second) {
		if s.healthy() {
			continue
		}
		if time.Since(began) >= grace {
			return false
		}
		since = time.Now().Add(time.Second)
	}
	return true
}

// checkHealthPromise checks what a healthy status promises: a new job is accepted, also while any one voter is down.
// It reports whether the status has made that promise.
func (s *story) checkHealthPromise(grace time.Duration) bool {
	if !s.staysHealthy(grace) {
		return false
	}
	s.acceptJob("health: a healthy cluster accepts a job")
	for _, name := range s.running() {
		s.kill(name)
		s.acceptJob("health: a healthy cluster accepts a job without " + name)
		s.start(name)
		s.settled()
	}
	return true
}

// requireHealthPromise keeps checkHealthPromise from passing only because the cluster is never healthy.
func (s *story) requireHealthPromise() {
	s.liftIncidents()
	if !s.checkHealthPromise(6 * time.Minute) {
		s.fail("health: a cluster without a fault does not stay healthy: %v", s.status().Reasons)
	}
}

// wantNoSpareVoter expects the status to say that no further voter may fail.
func (s *story) wantNoSpareVoter() {
	s.until("health: no further voter may fail", func() error {
		status, err := s.node(s.awaitLeader()).ClusterStatus(s.ctx)
		if quorum := status.GetQuorum(); err == nil && (quorum.MayFail == nil || quorum.GetMayFail() > 0) {
			err = fmt.Errorf("the quorum is %v", quorum)
		}
		return err
	})
}

// acceptJob ends the test unless the cluster accepts a new job within the time that a few elections take.
func (s *story) acceptJob(what string) {
	s.t.Helper()
	v := s.validator("acme")
	defer v.Close()
	witness := s.witness()
	key := fmt.Sprint("job-", s.seed)
	s.until(what, func() error {
		ctx, cancel := context.WithTimeout(s.ctx, 10*time.Second)
		defer cancel()
		resp, err := submit(ctx, v, witness, key)
		if err == nil {
			s.jobs = append(s.jobs, resp.Job.Id)
		}
		return err
	})
	s.audit["job.accept"]++
}

// diskFills leaves one voter without disk space. That voter may lead, restart, or be a candidate when the leader restarts.
func (s *story) diskFills() {
	full := pick(s, s.voters())
	if s.chance(2) {
		full = s.awaitLeader()
	}
	s.fillDisk(full, pick(s, []string{"", full, s.awaitLeader()}))
}

// fillDisk fills the disk of one voter, and restarts the same voter or another voter, unless that name is empty.
func (s *story) fillDisk(full, restarted string) {
	s.setFree(belowReserve, full)
	time.Sleep(time.Duration(s.random.IntN(10)) * time.Second)
	if restarted != "" {
		s.stop(restarted)
		if restarted == full {
			s.setFree(0, full) // Only the ballast lets the voter start.
		}
		s.start(restarted)
		s.settled()
	}
	s.acceptJob("disk: the cluster accepts a job while the disk of " + full + " is full")
	s.wantNoSpareVoter()
	s.checkHealthPromise(30 * time.Second)
	s.setFree(fakedisk.TotalBytes, full)
	s.until("disk: the ballast returns for the next full disk", func() error {
		if !s.node(full).stores.Data.BallastHeld() {
			return fmt.Errorf("%s has no ballast", full)
		}
		return nil
	})
}

// allDisksFill leaves no voter that is better than the leader, so the leadership must stay.
func (s *story) allDisksFill() {
	s.setFree(belowReserve, s.voters()...)
	time.Sleep(10 * time.Second) // The leader may notice its own disk first, and hand over once.
	term := s.node(s.awaitLeader()).raft.Term()
	s.checkHealthPromise(time.Minute)
	if later := s.node(s.awaitLeader()).raft.Term(); later != term {
		s.fail("disk: the term has gone from %d to %d, although no voter has room", term, later)
	}
	s.setFree(fakedisk.TotalBytes, s.voters()...)
	s.acceptJob("disk: the cluster accepts a job once the disks have room")
}

// startFails shuts a voter down for a restart that never comes, as after a typing mistake in its file. The leader may
// change meanwhile.
func (s *story) startFails() {
	absent := pick(s, s.voters())
	s.stop(absent)
	if s.chance(2) {
		leader := s.awaitLeader()
		s.kill(leader)
		s.start(leader)
	}
	s.checkHealthPromise(30 * time.Second)
	s.wantNoSpareVoter()
	s.start(absent)
}

// linkFails makes one voter's link drop large packets, so that the voter can send heartbeats but no witness.
func (s *story) linkFails() {
	name := pick(s, []string{s.awaitLeader(), pick(s, s.voters())})
	s.hosts[name].dropsLarge.Store(true)
	s.checkHealthPromise(time.Minute)
	s.acceptJob("link: the cluster accepts a job while the link of " + name + " drops large packets")
	s.hosts[name].dropsLarge.Store(false)
}
