package replica

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// countTimeout limits the wait for one voter's count.
const countTimeout = 2 * countWaitMax

// Census lets the leader ask the voters which files they lack, before it changes the set of voters. It implements
// PeerService.CountFiles.
type Census struct {
	Raft    *raft.Node
	Replica *Replica
	// HasHistory reports whether this voter has the audit records of the other voters. They count as one file.
	HasHistory func(context.Context) bool
}

// CountFiles counts the files that this voter lacks.
func (c *Census) CountFiles(ctx context.Context, _ api.Caller, req *internalv1.CountFilesRequest) (*internalv1.CountFilesResponse, error) {
	if err := c.Raft.WaitApplied(ctx, req.Index); err != nil {
		return nil, err
	}
	s, err := c.Replica.Count(ctx)
	if err != nil {
		return nil, err
	}
	if s.Missing == s.Unavailable && !c.HasHistory(ctx) {
		s.Missing++
	}
	return &internalv1.CountFilesResponse{Missing: uint64(s.Missing), Unavailable: uint64(s.Unavailable)}, nil
}

// tally is a voter's answer to the census.
type tally struct {
	name                 string
	missing, unavailable uint64
	silent               bool // the voter gave no count
}

func (c *Census) queryVoter(ctx context.Context, voter fsm.NodeID) tally {
	timeout := countTimeout
	if deadline, ok := ctx.Deadline(); ok { // A silent voter must leave time for the decision.
		timeout = min(timeout, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	count, err := c.countOn(ctx, voter, &internalv1.CountFilesRequest{Index: c.Raft.CommitIndex()})
	t := tally{name: voter.String(), missing: count.GetMissing(), unavailable: count.GetUnavailable(), silent: err != nil}
	c.Replica.Machine.View(func(s *fsm.State) {
		if m, ok := s.Member(voter); ok {
			t.name = m.Name
		}
	})
	return t
}

func (c *Census) countOn(ctx context.Context, voter fsm.NodeID, req *internalv1.CountFilesRequest) (*internalv1.CountFilesResponse, error) {
	if voter == c.Replica.ID {
		return c.CountFiles(ctx, api.Caller{}, req)
	}
	client, ok := c.Replica.Peers.Of(voter)
	if !ok {
		return nil, fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	resp, err := client.Peer.CountFiles(ctx, req)
	if err != nil {
		return nil, api.FromError(err)
	}
	return resp, nil
}

// MayVote reports whether a server of Raft has every file, apart from those that the leader cannot get either.
func (c *Census) MayVote(ctx context.Context, server string) bool {
	id, err := identity.ParseNodeID(server)
	if err != nil || c.Raft.ReadBarrier(ctx) != nil {
		return false
	}
	t := c.queryVoter(ctx, fsm.NodeID(id))
	own := c.Replica.Inventory.Shortfall(c.Replica.Now())
	return !t.silent && t.missing == t.unavailable && t.missing <= uint64(own.Unavailable+own.Lost)
}

// MayLeave returns an error unless the other voters can do without the files of a voter. If waiting can help,
// the error has the code CodeFilesMissing and a time after which to try again.
//
// The caller must run one removal at a time. A file that is committed after the count is on a majority of the voters,
// so it survives one removal.
func (c *Census) MayLeave(ctx context.Context, leaving *fsm.Member) error {
	if err := c.Raft.ReadBarrier(ctx); err != nil {
		return err
	}
	if err := c.Raft.CheckRemoval(ctx, leaving.ID.String()); err != nil {
		return err
	}
	var remaining []fsm.NodeID
	d := departure{name: leaving.Name, answers: true}
	for _, m := range c.Raft.Servers() {
		id, err := identity.ParseNodeID(m.ID)
		switch {
		case err != nil:
			return err
		case fsm.NodeID(id) == leaving.ID:
			d.votes = m.Voter
		case m.Voter:
			remaining = append(remaining, fsm.NodeID(id))
		}
	}
	tallies := make([]tally, len(remaining))
	var asking sync.WaitGroup
	for i, voter := range remaining {
		asking.Go(func() { tallies[i] = c.queryVoter(ctx, voter) })
	}
	asking.Wait()
	if judgeRemoval(d, tallies) == nil { // The rule for a running voter is the stricter rule.
		return nil
	}
	d.answers = !c.queryVoter(ctx, leaving.ID).silent
	return judgeRemoval(d, tallies)
}

// departure describes a voter that is to be removed.
type departure struct {
	name           string
	answers, votes bool
}

// judgeRemoval requires one remaining voter that has every file. If the departing voter is running and has a vote, its copies
// count today, so a majority of the remaining voters must have every file.
func judgeRemoval(d departure, remaining []tally) error {
	var complete int
	var obstacles []string
	var stuck bool
	for _, t := range remaining {
		switch {
		case t.silent:
			obstacles = append(obstacles, t.name+" has not counted its files")
		case t.missing == 0:
			complete++
		default:
			obstacles = append(obstacles, fmt.Sprintf("%s lacks %s", t.name, Files(int(t.missing))))
			stuck = stuck || t.unavailable == t.missing
		}
	}
	needsMajority := d.answers && d.votes
	if complete > 0 && (!needsMajority || complete > len(remaining)/2) {
		return nil
	}
	state := strings.Join(obstacles, ", ")
	if stuck && !d.answers {
		return fault.New(fault.CodeFilesMissing, "%s does not answer, and may have the only copy of a file: %s", d.name, state)
	}
	if stuck {
		return fault.New(fault.CodeFilesMissing, "only a voter that does not answer can supply the missing files, so start or remove that voter before you remove %s: %s", d.name, state)
	}
	return fault.New(fault.CodeFilesMissing, "%s cannot be removed until its files are copied: %s", d.name, state).After(time.Second)
}

// Files returns a number with the word "file" or "files".
func Files(count int) string {
	if count == 1 {
		return "1 file"
	}
	return fmt.Sprintf("%d files", count)
}
