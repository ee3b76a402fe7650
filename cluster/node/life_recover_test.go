package node

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
)

// rebuildFrom replaces all voters by a voter that is recovered from a backup, and adds voters until there are as many
// as before. The survivors are former voters that still have their disks.
func (l *life) rebuildFrom(saved *bytes.Buffer, survivors ...string) {
	lost := l.voters()
	var intact []string
	for _, name := range lost {
		l.kill(name)
		if slices.Contains(survivors, name) {
			intact = append(intact, l.data(name))
		} else {
			check(l.t, os.RemoveAll(l.data(name)))
		}
	}
	l.joins++
	name := fmt.Sprintf("voter-%d", 10+l.joins)
	// The new voter has the address of a lost voter, because the other members know no other address.
	l.hosts[name] = &host{api: l.hosts[lost[0]].api, gossip: l.hosts[lost[0]].gossip}
	l.names = append(l.names, name)
	chainID := l.config(name).Cluster.ChainID
	if err := l.recoverFrom(name, saved.Bytes(), bootstrap.Recovery{Survivors: intact, ChainID: &chainID}); err != nil {
		l.lockedOut("everybody", err)
		l.t.FailNow()
	}
	l.members = append([]string{name}, l.members[len(lost):]...)
	l.start(name)
	l.settled()
	for range len(lost) - 1 {
		l.newcomer("voter")
		l.settled()
	}
}

// voterUnknown returns an error unless every running worker has been told the address of the voter that
// rebuildFrom replaces. A worker learns of a new voter only with the answer to its next report.
func (s *story) voterUnknown() error {
	voter := s.voters()[0]
	isVoter := func(p *internalv1.Peer) bool { return p.Name == voter }
	for _, name := range s.members {
		n := s.node(name)
		if n == nil || name[0] != 'w' {
			continue
		}
		if told := n.view.Told(); told == nil || !slices.ContainsFunc(told.Voters, isVoter) {
			return fmt.Errorf("%s does not know the address of %s", name, voter)
		}
	}
	return nil
}

func (s *story) majorityLost() { s.loseMajority(s.chance(2)) }

// loseMajority destroys two of three voters while a job is unfinished. The cluster is recovered from the third voter,
// and must lose neither that job nor a proof.
func (s *story) loseMajority(survivorRuns bool) {
	s.set(limitOnJobs) // Otherwise the file of the recovered voter decides, because that voter is alone at first.
	s.fetchProofs()
	letGo := s.held()
	s.acceptJob("recovery: the cluster accepts a job")
	s.until("every voter has every file", s.copiesMissing)
	s.until("the workers know the voters", s.voterUnknown)
	survivor := pick(s, s.voters())
	for _, name := range s.voters() {
		s.haunt(name, s.data(name), true)
	}
	for _, name := range s.voters() {
		if name != survivor {
			s.kill(name)
			check(s.t, os.RemoveAll(s.data(name)))
		}
	}
	time.Sleep(time.Duration(s.random.IntN(20)) * time.Second)

	var saved bytes.Buffer
	if survivorRuns {
		s.saveRunning(survivor, &saved)
	} else {
		s.saveStopped(survivor, &saved)
	}
	s.rebuildFrom(&saved, survivor)
	letGo()
	s.afterRecovery()
}

// allVotersLost destroys every voter. The cluster is recovered from a default backup alone, and must lose no proof.
func (s *story) allVotersLost() {
	s.set(limitOnJobs)
	s.fetchProofs()
	saved := s.backup()
	s.until("the workers know the voters", s.voterUnknown)
	for _, name := range s.voters() {
		s.haunt(name, s.data(name), true)
	}
	s.rebuildFrom(saved)
	s.afterRecovery()
}

// afterRecovery checks the proofs after a recovery, and adapts the story's expectations to it.
func (s *story) afterRecovery() {
	s.fetchProofs()

	// A recovery keeps no join token, and of the audit logs only the record of the latest restore, which is in the state.
	s.audit = map[string]int{"cluster.restore": min(s.audit["cluster.restore"], 1)}
	s.pool = s.poolToken()
}

func (s *story) saveRunning(voter string, to *bytes.Buffer) {
	operator, err := s.person(s.admin)
	check(s.t, err)
	defer operator.Close()
	draft, err := backup.Client{Operator: operator, Timeout: time.Minute}.BeginStale(s.ctx, voter)
	if err == nil {
		_, err = draft.Write(s.ctx, to, nil)
	}
	if err != nil {
		s.fatal(fmt.Errorf("recovery: the running survivor gives no backup: %w", err))
	}
}

func (s *story) saveStopped(voter string, to *bytes.Buffer) {
	s.kill(voter)
	stopped, err := backup.OpenStopped(identity.OS, s.data(voter))
	if err != nil {
		s.fatal(fmt.Errorf("recovery: the stopped survivor cannot be read: %w", err))
	}
	defer stopped.Close()
	draft, err := stopped.Begin(true)
	if err == nil {
		_, err = draft.Write(s.ctx, to, nil)
	}
	if err != nil {
		s.fatal(fmt.Errorf("recovery: the stopped survivor gives no backup: %w", err))
	}
}

// copiesMissing returns an error unless every voter has each job, with its proof or else with its witness.
func (s *story) copiesMissing() (err error) {
	for _, name := range s.voters() {
		n := s.node(name)
		n.machine.View(func(state *fsm.State) {
			for _, id := range s.jobs {
				if job, known := state.Job(fsm.JobID(id)); !known || !n.replica.Has(neededFile(job)) {
					err = fmt.Errorf("%s lacks the job %x or its file", name, id[:8])
				}
			}
		})
	}
	return err
}

func neededFile(job *fsm.Job) fsm.Digest {
	if job.Release != nil {
		return job.Release.ProofDigest
	}
	return job.WitnessDigest
}
