package split

import (
	"cmp"
	"slices"
	"time"
)

// In a split proof, several participants (members) compute one proof together. One is the coordinator, and the others
// are helpers. The committed rows are divided into ranges, called shards, and each shard is owned by one member.
//
// The proof is a sequence of steps. In each step, the coordinator asks the owners for the results of their shards, waits
// for all results (a barrier), and combines them. For example, to commit to 4 shards with one helper, it builds the
// Merkle subtrees of two shards while the helper builds the other two. The digests that the shards return are called the
// crown of the tree, and the root follows from them.
//
// The members can change during the proof:
//
//   - If a helper fails, its shards go to the members that remain.
//   - If the group is open, which means that it has a listener, further helpers (joiners) can enter. A joiner catches up
//     on the shards that it is to own in a request called a warm-up (join.go).
//   - If the coordinator is lost, a former helper can continue the proof, which is a takeover (takeover.go).
//
// This file has the coordinator's state, and the life of a request to a helper, from the invitation to the dismissal.

// These timeouts limit how long the coordinator waits for a helper.
const (
	writeTimeout   = 250 * time.Millisecond // for a helper to read a message, before the coordinator goes on
	resumeSlack    = 10 * time.Second       // for its answer after a takeover; see awaitReadyMessages
	dismissTimeout = 100 * time.Millisecond // for an answer that is no longer needed, at the end
)

// Coordinator distributes the steps of one proof among its participants. Call Invite, AssignShards, Prove and Dismiss
// in this order, from one goroutine.
//
// That goroutine owns the mutable fields, so there is no lock. Each request runs as a call in a goroutine of its own,
// and comes back through finishedCalls. A member has at most one call in flight.
//
// Every shard has at most one owner, which computes it from step to step. A lost member never stays an owner.
// The proof's journal records who has computed each result.
type Coordinator struct {
	// OnProgress, if set, is called during the step that does most of a stage's work. done is the fraction of the
	// shards that have a result, and begun also includes the shards that are being computed.
	OnProgress func(done, begun float64)

	clock              *optionalClock
	checkStop          func() error // stark.Options.Stop, or nil
	proofStart         time.Time
	state              *ParticipantState
	members            []*member // the coordinator, then the remaining helpers by rank
	initialMemberCount int       // the number of members at the start
	listener           *Listener // nil unless helpers can join
	invitation         *Invitation
	invitationFrame    frame // encoded on first use
	finishedCalls      chan *call
	owners             []*member // by shard; nil in an open group if the shard fits no member
	nextOwners         []*member // by shard, the helper that prepares to own it (join.go), or nil
	unrecordedMoves    []Move    // by shard, why its owner has changed, until the journal has recorded that
	chunkFrames        []frame   // the encoded chunks of the quotient (chunks.go); nil before they exist
	chunksDigest       Digest    // identifies chunkFrames
	relay              *Link     // carries the chunks to all helpers at once; may be nil
	// relayDone is nil until the write to the relay starts, and is closed when the write ends.
	relayDone        <-chan struct{}
	relayRecorded    bool             // the bytes written to the relay have been counted for the journal
	finishedSteps    []*step          // in the order in which they ran
	maskChecks       []*maskCheck     // the checks of a hiding proof so far (masks.go)
	extendable       extendableRounds // the commitments that can be extended as of the latest step
	startedLocalWork bool             // the coordinator has started a call of its own
	resumed          bool             // this is a takeover: a member holds shards from an earlier coordinator
	shardsPinned     bool             // moving a shard to a joiner would cost more than it saves
	err              error            // why the proof cannot go on
}

// member is the coordinator's record of one participant. A helper is in one of these states:
//
//   - Invited: inFlight is the invitation. An initial helper may already own shards. A joiner (joining is set) owns
//     none.
//   - Idle: inFlight is nil. Only an idle member can be sent a message.
//   - Busy: inFlight is a request or a notice. The call's goroutine uses the link, which others may only close.
//   - Lost: a call has failed. The helper is removed from Coordinator.members for good, and its shards are reassigned.
//
// The coordinator's own member has rank 0 and no link, and is only ever idle or busy.
type member struct {
	rank         int           // its index in the group
	link         *Link         // nil for the coordinator
	inFlight     *call         // its unanswered call; nil while it is idle
	readyMessage               // its answer to the invitation; crowns that it is sent later are added there
	share        int           // its weight when shards are assigned
	hasChunks    bool          // the quotient's chunks have been sent to it
	idleBarrier  *barrier      // the step to which idleStart refers
	idleStart    time.Time     // see barrier.idleSince
	timePerShard time.Duration // its time for one shard, summed over the steps so far; 0 until measured

	requestedShards []int // the shards whose rows it has been asked for
	joining         bool  // it has joined the running proof, and has not answered the invitation yet
	hasLoadedTraces bool  // it has answered a request, so it has loaded the traces
	lost            bool
	// lateCount counts the back-offs that it has had for being late (markLate). Before backoffUntil, an open group
	// gives it neither a warm-up nor a share of a proof of work.
	lateCount    int
	backoffUntil time.Time
}

// call is one request to a member, and its outcome. The request is one of these:
//
//   - a notice, which has no answer (isNotice is set);
//   - a check of a hiding proof (maskCheck is set, if the member is a helper);
//   - a share of a step (barrier is set, but maskCheck is not);
//   - the invitation, otherwise.
//
// The call's goroutine owns the fields from ready onwards until it sends the call to Coordinator.finishedCalls.
type call struct {
	member          *member
	barrier         *barrier   // its step; nil for the invitation and for a notice
	maskCheck       *maskCheck // nil unless it asks for a Confirm step
	isNotice        bool       // the message has no answer
	shards          []int      // the shards whose results are requested; may be empty
	totalShardCount int        // for a batch of a commitment, the number of shards that the member owns; otherwise 0
	start           time.Time
	isHedge         bool // it duplicates the work of a late member
	isWarmUp        bool // the member prepares to own more shards, and the step does not wait for it

	ready                    readyMessage  // the answer, if the call is the invitation
	shardResults             []shardResult // in the order of shards
	sentBytes, receivedBytes int64
	cpu                      time.Duration // of the coordinator's own work
	err                      error
}

// Invite sends the invitation to the helpers, which then generate their traces while the coordinator does. The caller
// must call Dismiss. Data written to the relay reaches every helper, including later joiners. The relay, the listener
// and the clock may be nil.
func Invite(helpers []*Link, relay *Link, listener *Listener, in *Invitation, clock *Clock) *Coordinator {
	c := &Coordinator{
		clock:              (*optionalClock)(clock),
		relay:              relay,
		listener:           listener,
		invitation:         in,
		proofStart:         (*optionalClock)(clock).now(),
		initialMemberCount: 1 + len(helpers),
		members:            []*member{{}},
		finishedCalls:      make(chan *call, 1+len(helpers)),
	}
	var written []<-chan struct{}
	for i, l := range helpers {
		m := &member{rank: 1 + i, link: l}
		c.members = append(c.members, m)
		written = append(written, c.invite(m))
	}
	c.awaitWrites(written)
	return c
}

// invite sends a helper the invitation. The returned channel is closed when the invitation is written.
func (c *Coordinator) invite(m *member) <-chan struct{} {
	if c.invitationFrame == nil {
		c.invitationFrame = encodeFrame(c.invitation.visit)
	}
	r := &call{member: m}
	plan := c.invitation.Plan
	return c.startExchange(r, []frame{c.invitationFrame}, func() error {
		return m.link.receive(maxReadyBytes(plan), r.ready.visitor(plan))
	})
}

// sendNotice sends an idle helper a message that has no answer.
func (c *Coordinator) sendNotice(m *member, message frame) *call {
	r := &call{member: m, isNotice: true}
	c.startExchange(r, []frame{message}, func() error { return nil })
	return r
}

func (c *Coordinator) isMember(m *member) bool { return m != nil && !m.lost }

// startExchange writes frames to a helper and receives its answer, in a new goroutine. The returned channel is closed
// when the frames are written.
func (c *Coordinator) startExchange(r *call, frames []frame, receive func() error) <-chan struct{} {
	l := r.member.link
	written := make(chan struct{})
	r.member.inFlight = r
	r.start = c.clock.now()
	go func() {
		sent := l.Sent
		received := l.Received
		r.err = l.send(frames...)
		close(written)
		if r.err == nil {
			r.err = receive()
		}
		r.sentBytes = l.Sent - sent
		r.receivedBytes = l.Received - received
		c.finishedCalls <- r
	}()
	return written
}

// awaitWrites waits until the requests are written, for at most writeTimeout. Once the coordinator's own computation
// occupies all cores, a writing goroutine could fill its pipe only once per time slice, which would delay the helpers.
func (c *Coordinator) awaitWrites(written []<-chan struct{}) {
	timeout := c.clock.after(writeTimeout)
	for _, done := range written {
		select {
		case <-done:
		case <-timeout:
			return
		}
	}
}

// awaitCalls finishes calls until none is in flight, or until timeout fires. A nil timeout never fires.
func (c *Coordinator) awaitCalls(timeout <-chan time.Time) {
	c.awaitSelectedCalls(func(*call) bool { return true }, timeout)
}

// awaitSelectedCalls is like awaitCalls, but waits only for the selected calls. It also finishes any other call that
// returns meanwhile.
func (c *Coordinator) awaitSelectedCalls(selected func(*call) bool, timeout <-chan time.Time) {
	for slices.ContainsFunc(c.members, func(m *member) bool { return m.inFlight != nil && selected(m.inFlight) }) {
		select {
		case r := <-c.finishedCalls:
			c.finishCall(r)
		case <-timeout:
			return
		}
	}
}

// finishCall marks a call's member as idle, and applies the outcome, except for the results of a step, which are left
// to the caller. If a helper's call has failed, finishCall drops the helper and reassigns its shards. If the
// coordinator's own call has failed, the proof fails.
func (c *Coordinator) finishCall(r *call) {
	m := r.member
	m.inFlight = nil
	took := c.clock.now().Sub(r.start)
	switch {
	case r.isNotice: // There is no answer to apply.
	case r.maskCheck != nil:
		if r.err == nil {
			r.maskCheck.compareAnswer(r)
		}
	case r.barrier == nil: // The call is the invitation.
		c.finishInvitation(r)
	default:
		c.updateTimePerShard(r, took)
	}
	belongsToStep := r.barrier != nil
	m.hasLoadedTraces = m.hasLoadedTraces || belongsToStep
	if r.isWarmUp {
		c.finishWarmUp(r)
	}
	if m.link == nil { // The call is the coordinator's own, which belongs to a step.
		c.err = cmp.Or(c.err, r.err)
		c.state.updateRecency(r.barrier.kind, r.shards)
		return
	}
	if r.err != nil {
		c.dropFailedHelper(m)
	}
}

// finishInvitation stores a helper's answer to the invitation, and adjusts the assignment of shards to it.
func (c *Coordinator) finishInvitation(r *call) {
	m := r.member
	c.deduplicateCrowns(r.ready.crowns)
	m.readyMessage = r.ready
	if r.err == nil && m.joining {
		m.joining = false
		m.requestedShards = slices.Clone(m.heldShards)
		c.assignUnownedShards()
	}
	c.reassignExcessShards(m)
}

// updateTimePerShard updates a member's timePerShard, its time to compute one shard through all steps so far, from the
// duration of a call. For example, an ordinary step that takes 6 s for 3 shards adds 2 s.
func (c *Coordinator) updateTimePerShard(r *call, took time.Duration) {
	m := r.member
	switch {
	case r.barrier.isGrinding && c.isOpen(), len(r.shards) == 0: // These calls say nothing about the cost of a shard.
	case r.barrier.isFirst && m.heldShards == nil: // The member may have extended the rows before its invitation.
		m.timePerShard = max(m.timePerShard, m.earlierTimePerShard+took)
	case r.barrier.isFirst, r.isHedge, r.isWarmUp: // These calls compute one shard from the traces up to this step.
		m.timePerShard = max(m.timePerShard, took)
	default:
		m.timePerShard += took / time.Duration(max(r.totalShardCount, len(r.shards)))
	}
}

// dropFailedHelper removes a helper from the members for good, and reassigns its shards.
func (c *Coordinator) dropFailedHelper(m *member) {
	m.lost = true
	c.members = slices.DeleteFunc(c.members, func(x *member) bool { return x == m })
	for _, i := range c.shardsOf(m) {
		c.reassign(i)
		c.unrecordedMoves[i] = Inherited
	}
}

// Dismiss ends the proof for the helpers at any stage. Idle helpers then wait for the next invitation. Late helpers
// are dropped, because they would not read the dismissal until their answer has been read.
func (c *Coordinator) Dismiss() {
	if c.isOpen() && c.listener.OnClose != nil {
		c.listener.OnClose()
	}
	// There are three waits: briefly for outstanding answers, then for the dismissals to be written, and finally for
	// the remaining calls. Closing a link makes its call fail, so no helper can prolong the last wait.
	c.awaitCalls(c.clock.after(dismissTimeout))
	for _, m := range c.members[1:] {
		if m.inFlight == nil {
			c.sendNotice(m, encodeFrame(visitDismissal))
		} else {
			_ = m.link.Stream.Close() // The call's goroutine reports the failure.
		}
	}
	c.awaitCalls(c.clock.after(writeTimeout))
	for _, m := range c.members[1:] {
		if m.inFlight != nil {
			_ = m.link.Stream.Close()
		}
	}
	c.awaitCalls(nil)
	if c.relayDone != nil {
		select {
		case <-c.relayDone:
		default:
			_ = c.relay.Stream.Close()
			<-c.relayDone
		}
	}
}
