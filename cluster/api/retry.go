package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wait"
	"rpp-node/cluster/network/identity"
)

// callWithRetry makes a unary call. If ctx has neither a deadline nor a StallLimit (a limit on the time without
// progress), the client's own StallLimit applies.
func (c *Client) callWithRetry(ctx context.Context, procedure string, req any, try func(context.Context) error) error {
	if _, hasDeadline := ctx.Deadline(); !hasDeadline && stallLimitOf(ctx).After == 0 {
		ctx = WithStallLimit(ctx, c.stallLimit)
	}
	r := c.newRetryState(procedure)
	rt := routes[procedure]
	r.queue = c.queues.of(rt, req)
	r.movable = r.safety != unrepeatable && rt.timeout != longWaitTimeout // A long call would lose much work.
	// A job's deadline is a duration in the request. It is shortened before each retry, and restored at the end.
	r.deadline = countdownOf(req)
	defer r.deadline.restore()
	return r.run(ctx, try)
}

// Stream runs a streaming call with the retry rules of unary calls, except that ClientConfig.StallLimit does not apply.
// Without a deadline, ClientConfig.RetryFor or [WithStallLimit], it retries for 30 seconds.
//
// The function use must open the stream of that procedure with the context that it is given, and may be called several
// times. If use returns an error that is neither a *fault.Error nor a *connect.Error, Stream returns that error without
// a retry.
func (c *Client) Stream(ctx context.Context, procedure string, use func(context.Context) error) error {
	r := c.newRetryState(procedure)
	if _, hasDeadline := ctx.Deadline(); !hasDeadline && r.retryFor == 0 && stallLimitOf(ctx).After == 0 {
		r.retryFor = stallLimitDefault
	}
	var callerErr error
	err := r.run(ctx, func(ctx context.Context) error {
		err := use(ctx)
		if errors.As(err, new(*fault.Error)) || errors.As(err, new(*connect.Error)) {
			return err
		}
		callerErr = err // Reporting success to the retry loop ends it.
		return nil
	})
	return cmp.Or(err, callerErr)
}

// retryState is the state of one call, over all its attempts.
type retryState struct {
	client    *Client
	route     *route // nil for a watch, and if the procedure is unknown
	safety    retrySafety
	requestID string             // empty if the route needs no request ID
	retryFor  time.Duration      // see ClientConfig.RetryFor
	deadline  *deadlineCountdown // nil unless the call submits a job with a deadline
	// isWatch makes the call retry every error of the kind fault.Unavailable, even with ClientConfig.Once.
	isWatch bool

	queue     *callQueue // nil if the attempts do not wait for a slot
	movable   bool       // ClientConfig.Failover applies
	isRenewal bool       // ClientConfig.Reauthenticate does not apply

	round        refusalRound
	lastRefusal  voterRefusal
	uncertainErr *fault.Error // the latest failure after which the mutation may have taken effect
}

func (c *Client) newRetryState(procedure string) *retryState {
	r := &retryState{client: c, retryFor: c.retryFor}
	if rt := routes[procedure]; rt != nil {
		r.route = rt
		r.safety = rt.safety
		r.isRenewal = rt.action == identity.PeerRenew
	}
	if r.safety.hasRequestID() {
		r.requestID = rand.Text() // ClientConfig.Rand is predictable, and two clients may have the same seed.
	}
	return r
}

// run calls try until it succeeds, or until another attempt would be unsafe, useless or too late. The wait between
// attempts doubles from backoffMin to backoffMax, unless the error recommends a longer wait. Four limits can end the
// retries: r.retryFor, the StallLimit, the deadline of a submitted job, and ctx.
func (r *retryState) run(ctx context.Context, try func(context.Context) error) error {
	c := r.client
	pacing := retryPacing{budget: newStallBudget(stallLimitOf(ctx)), backoff: backoffMin}
	quickPeriodStart := time.Now() // see quickRetryPeriod
	for failures := 1; ; failures++ {
		if e := r.awaitTurn(ctx, &pacing); e != nil {
			return r.withUncertainty(e)
		}
		sent := time.Now()
		a := attempt{
			address:   cmp.Or(r.round.next, c.Address()),
			requestID: r.requestID,
			resent:    r.uncertainErr != nil && r.safety == dedupedByRequestID,
			timeout:   pacing.budget.timeout(),
			traffic:   new(attemptTraffic),
		}
		r.round.next = ""
		err := r.attempt(ctx, a, try)
		if err == nil {
			return nil
		}
		e := FromError(err)
		if r.safety.mutates() && mayHaveTakenEffect(e, err) {
			r.uncertainErr = e
		}
		advanced := pacing.budget.recordAttempt(a.traffic)
		stalled := errors.As(err, new(*stallError))
		if stalled || errors.Is(ctx.Err(), context.DeadlineExceeded) {
			c.Avoid(a.address, "") // The node may be hung, so the next call goes to another node.
		}
		renewed := ctx.Err() == nil && r.hasNewCertificate(e, err, sent)
		if renewed {
			r.round = refusalRound{} // The earlier refusals are obsolete.
		}
		if !renewed && !stalled && ctx.Err() == nil {
			var again bool
			if again, err = r.askOtherVoter(a.address, err, time.Since(sent)); again {
				r.deadline.update()
				failures--
				continue
			}
			e = FromError(err)
		}
		// cause is the error to return if this attempt is the last.
		cause := r.withUncertainty(r.lastRefusal.recordAndExplain(e, err, failures, c.addressCount()))
		if pacing.budget.everConnected {
			cause = withReachedRemedy(cause)
		}
		if ctx.Err() == nil && r.waitForOwnCalls(ctx, &pacing, e) {
			failures--
			continue
		}
		if stalled || ctx.Err() != nil || !r.shouldRetry(ctx, e, err) && !renewed {
			return cause
		}
		// r.retryFor counts from the end of the first attempt, or from its start if it was spent trying to connect.
		switch {
		case failures == 1 && wasNeverSent(err):
			pacing.retryForStart = sent
		// The period of r.retryFor also starts again after an attempt that made progress, or that lasted so long that a
		// node must have worked on it.
		case failures == 1, advanced, time.Since(sent) > stallLimitDefault:
			pacing.retryForStart = time.Now()
		}
		if r.isWatch { // A watch may have worked for a long time before this failure, which is not time spent retrying.
			quickPeriodStart = time.Now()
		}
		if e.Kind == fault.Unavailable {
			c.Avoid(a.address, LeaderIn(err)) // Try another node next: the leader, if the error names it.
		}
		c.notifyRetry(e, failures, time.Since(quickPeriodStart))
		if finalErr := r.waitBeforeRetry(ctx, &pacing, e, cause); finalErr != nil {
			return finalErr
		}
	}
}

// awaitTurn waits in the call's queue, if it has one.
func (r *retryState) awaitTurn(ctx context.Context, pacing *retryPacing) *fault.Error {
	if r.queue == nil {
		return nil
	}
	arrived := time.Now()
	if e := r.queue.enter(ctx, &pacing.budget); e != nil {
		return e
	}
	waited := time.Since(arrived)
	pacing.retryForStart = pacing.retryForStart.Add(waited)
	if waited >= time.Millisecond {
		r.deadline.update()
	}
	return nil
}

// attempt calls try once, and then frees the slot that awaitTurn has taken.
func (r *retryState) attempt(ctx context.Context, a attempt, try func(context.Context) error) (err error) {
	ctx = context.WithValue(ctx, attemptKey{}, a)
	if r.queue != nil {
		defer func() { r.queue.leave(ctx, err, a.traffic) }()
	}
	if r.movable && r.client.checks != nil {
		return r.client.tryWithFailover(ctx, a.address, try)
	}
	return try(ctx)
}

// waitForOwnCalls extends the queue to other processes. If only calls of the same caller or tenant have caused the refusal
// e, it pauses and reports true. The refused attempt then counts against no limit.
func (r *retryState) waitForOwnCalls(ctx context.Context, pacing *retryPacing, e *fault.Error) bool {
	pause := ownLimitPause
	if isOwnConnectionLimit(e) { // Each attempt costs every voter a handshake.
		pause = overloadRetry
	}
	if r.client.queues == nil || !isOwnLimit(e) || r.deadline.endsWithin(pause) {
		return false
	}
	if !r.isWatch && time.Since(pacing.budget.began) > ownLimitWaitMax || !wait.Sleep(ctx, r.client.jitter(pause)) {
		return false
	}
	pacing.budget.idleSince = time.Now()
	pacing.retryForStart = time.Now()
	r.deadline.update()
	return true
}

// hasNewCertificate reports whether a node has refused the identity of an attempt, and another attempt would have another
// certificate. Such a refusal also ends a stream when its certificate expires. e is FromError(err).
func (r *retryState) hasNewCertificate(e *fault.Error, err error, sent time.Time) bool {
	refused := e.Code == fault.CodeUnauthenticated || e.Code == fault.CodeRevoked
	return refused && !wasNeverSent(err) && !r.isRenewal && r.client.reauthenticate != nil && r.client.reauthenticate(sent)
}

// retryPacing is the state that decides how long a call waits between attempts, and for how long it retries.
type retryPacing struct {
	budget        stallBudget
	backoff       time.Duration // the next wait, before jitter, unless the error recommends a longer one
	retryForStart time.Time     // the time from which retryState.retryFor counts
}

// waitBeforeRetry waits after an attempt that has failed with e, and returns nil. If a limit allows no further attempt,
// it returns the call's final error, which it derives from cause.
func (r *retryState) waitBeforeRetry(ctx context.Context, pacing *retryPacing, e, cause *fault.Error) error {
	pause := max(e.RetryAfter, pacing.backoff)
	jittered := r.client.jitter(pause)
	if r.retryFor > 0 && time.Since(pacing.retryForStart)+pause > r.retryFor {
		return withLimitMessage(cause, StallLimit{After: r.retryFor, Name: r.client.stallLimit.Name})
	}
	budgetSpent := pacing.budget.chargeWait(jittered, isBusy(e))
	if budgetSpent {
		return withLimitMessage(cause, pacing.budget.limit)
	}
	if r.deadline.endsWithin(pause) {
		return cause
	}
	if end, ok := ctx.Deadline(); ok && time.Until(end) < jittered {
		return cause
	}
	if !wait.Sleep(ctx, jittered) {
		return cause
	}
	r.deadline.update()
	pacing.backoff = min(2*pacing.backoff, backoffMax)
	return nil
}

// withLimitMessage adds the limit that has ended the retries to their last error, if the user can change that limit.
func withLimitMessage(last *fault.Error, limit StallLimit) *fault.Error {
	if limit.Name == "" {
		return last
	}
	e := *last
	e.Message += ", and " + limit.String() + " allows no further attempt"
	return &e
}

// withReachedRemedy is for a call that has reached a node. It replaces the default remedy of CodeUnreachable, which
// advises checking the address and the firewall.
func withReachedRemedy(last *fault.Error) *fault.Error {
	if last.Code != fault.CodeUnreachable || last.Remedy != fault.New(fault.CodeUnreachable, "").Remedy {
		return last
	}
	e := *last
	e.Remedy = "a node was reached, so check that it still runs, and whether it or the link is overloaded"
	return &e
}

// ErrUncertain is in the chain of an error if a mutation has failed, but may have taken effect.
var ErrUncertain = errors.New("the call may have taken effect")

// withUncertainty returns the error to report for a call whose latest attempt has failed with last. If an attempt may
// have taken effect and last does not settle the outcome, the result wraps ErrUncertain. An overload, for example, says
// nothing about an earlier attempt. Any other error is the call's definite answer, and is returned unchanged.
func (r *retryState) withUncertainty(last *fault.Error) *fault.Error {
	if r.uncertainErr == nil {
		return last
	}
	e := *r.uncertainErr
	switch last.Code {
	case fault.CodeNoQuorum, fault.CodeUnreachable, fault.CodeRevoked, fault.CodeUnauthenticated, fault.CodeOverload,
		fault.CodeApproval, fault.CodeFilesMissing, fault.CodeWrongCluster, fault.CodeVersion:
		// These codes say nothing about the outcome of an earlier attempt.
		e = *last
	case fault.CodeNoLeader, fault.CodeStarting:
		// These codes would promise that the call has had no effect.
		e = *fault.New(fault.CodeNoQuorum, "%s", last.Message)
	case fault.CodeNotFinalised:
		// A cluster that keeps no record of requests refuses a resent call with this code (see resentSuffix). The
		// uncertain attempt's error is then reported instead.
		if r.safety != dedupedByRequestID {
			return last
		}
	default:
		return last
	}
	if !strings.Contains(e.Message, "take effect") { // Some messages already say that the call may take effect.
		e.Message += " (" + ErrUncertain.Error() + ")"
	}
	e.Err = errors.Join(ErrUncertain, e.Err)
	return &e
}

// promisesNoEffect reports whether e has one of the codes by which a backend guarantees that it has changed nothing.
func promisesNoEffect(e *fault.Error) bool {
	return e.Code == fault.CodeNoLeader || e.Code == fault.CodeStarting
}

// mayHaveTakenEffect reports whether the outcome of a failed attempt is unknown. e is FromError(err).
func mayHaveTakenEffect(e *fault.Error, err error) bool {
	return e.Code == fault.CodeNoQuorum || (e.Code == fault.CodeUnreachable && !wasNeverSent(err))
}

// voterRefusal is the latest refusal of a call by a voter that had no leader or no quorum.
type voterRefusal struct {
	err     *fault.Error
	attempt int // the number of the refused attempt
}

// recordAndExplain records a failed attempt, and returns the error that explains the call if this attempt is its last.
// Without a quorum, some voters are usually down. The answer of a running voter then says more than a refused
// connection, unless every address has been tried since that answer.
func (a *voterRefusal) recordAndExplain(e *fault.Error, err error, attempt, addresses int) *fault.Error {
	switch e.Code {
	case fault.CodeNoLeader, fault.CodeNoQuorum:
		*a = voterRefusal{e, attempt}
	case fault.CodeUnreachable:
		if a.err != nil && attempt-a.attempt < addresses && wasNeverSent(err) {
			return a.err
		}
	}
	return e
}

func (c *Client) addressCount() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.addresses)
}

// quickRetryPeriod is how long a call may move from node to node before that counts as retrying.
const quickRetryPeriod = time.Second

// notifyRetry reports a failure to ClientConfig.Retrying, unless the call is only looking for the node that can answer.
// That search takes at most one attempt for each address, and one more for a redirect to the leader.
func (c *Client) notifyRetry(e *fault.Error, failures int, elapsed time.Duration) {
	searching := e.Kind == fault.Unavailable && failures <= c.addressCount() && elapsed < quickRetryPeriod
	if c.onRetry != nil && !searching {
		c.onRetry(e)
	}
}

// shouldRetry reports whether a retry after this error is safe and may succeed. e is FromError(err).
func (r *retryState) shouldRetry(ctx context.Context, e *fault.Error, err error) bool {
	if r.isWatch && e.Kind == fault.Unavailable {
		return true
	}
	if r.client.noRetry {
		return false
	}
	switch e.Code {
	case fault.CodeNoLeader, fault.CodeStarting, fault.CodeNoQuorum, fault.CodeUnreachable:
		return r.isSafeToRepeat(e, err)
	}
	return isBusy(e) && (r.client.waitsOnOverload || stallLimitOf(ctx).WaitOnOverload)
}

func (r *retryState) isSafeToRepeat(e *fault.Error, err error) bool {
	return r.safety != unrepeatable || !mayHaveTakenEffect(e, err)
}

// isBusy reports whether e is a refusal for lack of capacity, which a client retries only with ClientConfig.WaitOnOverload.
func isBusy(e *fault.Error) bool {
	switch e.Code {
	case fault.CodeQueueFull, fault.CodeOverload, fault.CodeTenantQuota, fault.CodeStorageQuota, fault.CodeNoDevice:
		return true
	}
	return false
}

// jitter lengthens a wait at random by up to a half, so that many clients do not retry at the same moment.
func (c *Client) jitter(d time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return d + time.Duration(c.rand.Int63n(int64(d)/2+1))
}
