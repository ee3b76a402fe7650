package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// lateMajority has a voter miss a replacement, and return only when the third voter has died. It must vote for the
// newcomer, although its log has never named that voter.
func (s *story) lateMajority() {
	absent := pick(s, s.voters())
	s.kill(absent)
	s.replaceVoter()
	s.setTenant()
	third := s.running()[1]
	s.kill(third)
	s.start(absent)
	s.until("election: two intact voters of three have a leader", func() error {
		if s.leading() == nil {
			return fmt.Errorf("%v elect no leader", s.running())
		}
		return nil
	})
	s.job()
	s.start(third)
}

// diskFails destroys the Raft store of a voter that was shut down. The cluster must name the fault, and the operator then
// replaces the voter.
func (s *story) diskFails() {
	broken := pick(s, s.voters())
	time.Sleep(auditCopyTime) // A record that is not a log entry has only one copy until then.
	s.stop(broken)
	files, err := filepath.Glob(filepath.Join(s.data(broken), "raft", "MANIFEST-*"))
	check(s.t, err)
	for _, file := range files {
		check(s.t, os.WriteFile(file, []byte("not a manifest"), 0o600))
	}
	if s.tryOpen(broken) == nil {
		s.fatal(fmt.Errorf("%s has started with a damaged Raft store", broken))
	}
	s.until("health names the fault", func() error {
		status, err := s.node(s.awaitLeader()).ClusterStatus(s.ctx)
		if reasons := strings.Join(status.GetReasons(), "; "); err == nil && !strings.Contains(reasons, broken+" has stopped on a fault") {
			err = fmt.Errorf("the cluster is %s: %s", status.Health, reasons)
		}
		return err
	})
	s.addVoter()
	s.removeVoter(broken)
}

// fileDamaged flips a bit in a small file that a voter can do without.
func (s *story) fileDamaged() {
	name := pick(s, s.voters())
	s.kill(name)
	file := filepath.Join(s.data(name), pick(s, []string{"identity/trust.bin", "applied.json"}))
	content, err := os.ReadFile(file)
	check(s.t, err)
	content[s.random.IntN(len(content))] ^= 1 << s.random.IntN(8)
	check(s.t, os.WriteFile(file, content, 0o600))
	s.start(name)
}
