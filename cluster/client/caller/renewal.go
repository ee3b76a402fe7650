package caller

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
)

const (
	// reloadPause is the least time between two readings of the identity's files.
	reloadPause = time.Second
	// idleCheckPause is the longest time between two looks at the clock. Timers stand still while a machine sleeps.
	idleCheckPause = time.Hour
	// The pause between two renewals is an eighth of the certificate's remaining time, within these bounds.
	leastRenewalPause, mostRenewalPause = 100 * time.Millisecond, time.Minute
	// closeTimeout is how long Close waits for a renewal, so that a short-lived program completes it.
	closeTimeout = 2 * time.Second
)

// renewal keeps the certificate of a Caller valid. It looks at the certificate before each request and, for a Caller
// that makes none, on a timer. A goroutine runs only while the cluster is being asked.
//
// Several processes may share a directory. Each of them takes a newer certificate from the files before it renews its
// own. If the directory is read-only, a renewed certificate stays in memory.
type renewal struct {
	dir      *identity.Dir
	now      func() time.Time
	verifier *identity.Verifier // follows the roots of the credential
	ask      func(context.Context, *internalv1.RenewRequest) (*internalv1.RenewResponse, error)
	reloaded func() // is called under mu when the files are read

	notStored func(error) // Options.NotStored

	ctx      context.Context // ends with close
	cancel   context.CancelFunc
	current  atomic.Pointer[identity.Credential] // written under mu
	answered atomic.Bool                         // a node has answered some request

	mu        sync.Mutex // guards the following
	changedAt time.Time  // when current was replaced
	readAt    time.Time  // when the files were read
	nextTry   time.Time  // no renewal of a usable certificate begins earlier
	refused   bool       // a node has found current expired, although this machine's clock may disagree
	running   *renewalRun
	timer     *time.Timer
}

// renewalRun is one renewal, which all waiting requests share.
type renewalRun struct {
	done chan struct{}
	err  error // set before done is closed
}

func newRenewal(dir *identity.Dir, c *identity.Credential, now func() time.Time) *renewal {
	r := &renewal{dir: dir, now: now, readAt: time.Now()}
	r.verifier = identity.NewVerifier(identity.Trust{Cluster: c.Identity().Cluster, Roots: c.Roots(), Now: now})
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.current.Store(c)
	return r
}

// Certificate returns the certificate for the next handshake.
func (r *renewal) Certificate() *tls.Certificate { return r.current.Load().Certificate() }

// await returns when the certificate can be used, which is at once unless it has expired.
func (r *renewal) await(ctx context.Context) error {
	r.mu.Lock()
	run, usable := r.look()
	r.mu.Unlock()
	if usable {
		return nil
	}
	if run == nil {
		return fault.New(fault.CodeUnauthenticated, "%w", ErrExpired)
	}
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-run.done:
	}
	if run.err == nil {
		return nil
	}
	// The renewal's wrapped errors would be taken for the answer to the waiting request.
	e := *fault.Of(run.err)
	e.Message, e.Err = "renewing the certificate: "+e.Message, nil
	return &e
}

// look reads the files and starts a renewal, if it is time for that. It returns the running renewal or nil, and whether
// requests can go ahead without it. The caller holds mu.
func (r *renewal) look() (run *renewalRun, usable bool) {
	if time.Since(r.readAt) >= reloadPause {
		r.reload()
	}
	usable = !r.refused && !r.current.Load().Identity().Ended(r.now())
	if r.running != nil || !r.due() || usable && time.Now().Before(r.nextTry) {
		return r.running, usable
	}
	r.reload() // Another process may just have renewed the certificate.
	if !r.due() {
		return r.look()
	}
	run = &renewalRun{done: make(chan struct{})}
	r.running = run
	go func() {
		_, run.err = r.renew(r.ctx, false)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.running = nil
		r.refused = false
		if r.due() {
			r.nextTry = time.Now().Add(r.retryPause())
		}
		r.schedule()
		close(run.done)
	}()
	return run, usable
}

func (r *renewal) retryPause() time.Duration {
	left := r.current.Load().Identity().NotAfter.Sub(r.now())
	if left <= 0 { // Each request now starts a renewal itself.
		return mostRenewalPause
	}
	return min(max(left/8, leastRenewalPause), mostRenewalPause)
}

// renewable reports whether this process can renew the certificate. A node renews the certificate in its own directory.
func (r *renewal) renewable() bool {
	id := r.current.Load().Identity()
	return !id.Role.Node() && id.CheckRenewalPeriod(r.now()) == nil && r.ctx.Err() == nil
}

func (r *renewal) due() bool { return r.renewable() && !r.now().Before(r.current.Load().RenewalTime()) }

// start sets the timer that renews the certificate of an idle Caller.
func (r *renewal) start() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.schedule()
}

// schedule sets the timer for the next look. The caller holds mu.
func (r *renewal) schedule() {
	if r.timer != nil {
		r.timer.Stop()
	}
	if !r.renewable() {
		return
	}
	wait := max(r.current.Load().RenewalTime().Sub(r.now()), time.Until(r.nextTry), leastRenewalPause)
	r.timer = time.AfterFunc(min(wait, idleCheckPause), func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if run, _ := r.look(); run == nil {
			r.schedule()
		}
	})
}

// mayPassNow is told that a node has refused the identity of a request. It reports whether the next request will have
// another certificate.
func (r *renewal) mayPassNow(sent time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reload()
	if !r.changedAt.Before(sent) {
		return true
	}
	r.refused = r.due()
	return r.refused
}

// reload uses the credential in the directory, unless that is older or has other rights. Files that cannot be read are
// ignored, because another process may be replacing them. The caller holds mu.
func (r *renewal) reload() {
	r.readAt = time.Now()
	r.reloaded()
	held := r.current.Load()
	stored, err := r.dir.Load(held.Identity().Cluster)
	if err != nil || stored.Premature(r.now().Add(prematureMax)) {
		return
	}
	old, id := held.Identity(), stored.Identity()
	unchanged := id.Serial == old.Serial && slices.EqualFunc(stored.Roots(), held.Roots(), (*x509.Certificate).Equal)
	older := id.ID == old.ID && id.NotAfter.Before(old.NotAfter)
	if !unchanged && !older && id.Role == old.Role && id.Tenant == old.Tenant {
		r.use(stored)
	}
}

// use makes new connections present a credential. The caller holds mu.
func (r *renewal) use(c *identity.Credential) {
	r.verifier.SetRoots(c.Roots())
	r.current.Store(c)
	r.changedAt = time.Now()
	r.refused = false
}

// renew gets a new certificate from a voter, stores it and uses it. A failure to store it is an error only with mustStore.
func (r *renewal) renew(ctx context.Context, mustStore bool) (*identity.Credential, error) {
	old := r.current.Load()
	csr, err := identity.NewCSR(old.Key())
	if err != nil {
		return nil, err
	}
	resp, err := r.ask(ctx, &internalv1.RenewRequest{Csr: csr})
	if r.current.Load() != old { // The files have changed in the meantime.
		return r.current.Load(), nil
	}
	if err != nil {
		return nil, err
	}
	c, err := certs.CredentialOf(old.Identity().Cluster, old.Key(), resp, old.Roots())
	if err != nil {
		return nil, err
	}
	switch err := r.store(c); {
	case err != nil && mustStore:
		return nil, err
	case err != nil && r.notStored != nil:
		r.notStored(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.use(c)
	return c, nil
}

// store writes a credential, unless the directory has been deleted or given to another identity.
func (r *renewal) store(c *identity.Credential) error {
	id, err := r.dir.ID()
	if err != nil {
		return err
	}
	if id != c.Identity().ID {
		return fmt.Errorf("the directory now holds the identity %s", id.Short())
	}
	return r.dir.Save(c)
}

// close ends the timer and the running renewal. If the cluster is known to answer, that renewal may finish first.
func (r *renewal) close() {
	r.mu.Lock()
	run := r.running
	r.mu.Unlock()
	if run != nil && r.answered.Load() {
		select {
		case <-run.done:
		case <-time.After(closeTimeout):
		}
	}
	r.cancel()
	r.mu.Lock()
	r.schedule() // This only stops the timer.
	run = r.running
	r.mu.Unlock()
	if run != nil {
		<-run.done
	}
}
