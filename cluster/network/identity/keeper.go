package identity

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wait"
)

// Renewer gets a new certificate for the same key: a node asks a voter, a voter may ask
// its own issuer. It returns the chain, leaf first, without the root, and the roots of
// whoever answered. Each call has a deadline in its context; the Keeper is the one that tries
// again.
type Renewer interface {
	Renew(ctx context.Context, csr []byte) (chain, roots []*x509.Certificate, err error)
}

const (
	renewTimeout    = 30 * time.Second
	renewBackoffMin = time.Second
	renewBackoffMax = 5 * time.Minute
	// renewBackoffEnded is the longest pause for a node that can do nothing else.
	renewBackoffEnded = 10 * time.Second
	// renewLook is how long a Keeper sleeps at most: the wall clock jumps when a machine wakes
	// up, and nobody can speak with anybody until the certificates are renewed.
	renewLook = time.Second
)

// KeeperConfig is what a Keeper works with.
type KeeperConfig struct {
	Credential *Credential
	// Save makes a renewed credential durable before it is used; nil keeps it in memory.
	Save func(*Credential) error
	Now  func() time.Time
	Rand rand.Source // for jitter, used by the Keeper's goroutine only
	Log  *slog.Logger
}

// Keeper holds the credential in use and renews it. A handshake takes the newest one;
// connections that stand are not touched. Safe for concurrent use.
type Keeper struct {
	cfg     KeeperConfig
	changes sync.Mutex // held during Update
	current atomic.Pointer[Credential]
	failure atomic.Pointer[error]
	stop    context.CancelFunc // nil until Start
	done    sync.WaitGroup
}

// NewKeeper holds a credential; Start keeps it fresh.
func NewKeeper(cfg KeeperConfig) *Keeper {
	k := &Keeper{cfg: cfg}
	k.current.Store(cfg.Credential)
	return k
}

// Current is the credential in use.
func (k *Keeper) Current() *Credential { return k.current.Load() }

// Identity is who holds it.
func (k *Keeper) Identity() Identity { return k.Current().identity }

// NotAfter is when the certificate in use ends.
func (k *Keeper) NotAfter() time.Time { return k.Identity().NotAfter }

// Err is why the last attempt to renew failed; nil after a success.
func (k *Keeper) Err() error {
	if p := k.failure.Load(); p != nil {
		return *p
	}
	return nil
}

// Certificate is the one to show in the next handshake.
func (k *Keeper) Certificate() *tls.Certificate { return k.Current().tls }

// GetCertificate is for tls.Config of a server.
func (k *Keeper) GetCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	return k.Current().certificateFor(hello.SupportedProtos), nil
}

// GetClientCertificate is for tls.Config of a client.
func (k *Keeper) GetClientCertificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	return k.Certificate(), nil
}

// Update calls change with the credential in use, and then uses the result, which must be of the same holder.
// Updates and renewals take turns, so a slow renewal cannot overwrite a newer credential. change must
// not call Update or Renew.
func (k *Keeper) Update(change func(old *Credential) (*Credential, error)) error {
	k.changes.Lock()
	defer k.changes.Unlock()
	c, err := change(k.Current())
	if err != nil {
		return err
	}
	if err := k.checkHolder(c); err != nil {
		return err
	}
	k.current.Store(c)
	return nil
}

// checkHolder refuses a credential of another holder than the credential in use.
func (k *Keeper) checkHolder(c *Credential) error {
	old, id := k.Identity(), c.identity
	if id.Cluster != old.Cluster || id.ID != old.ID || id.Role != old.Role || id.Tenant != old.Tenant {
		return unauthenticated("a certificate of %s cannot replace the certificate of %s", id, old)
	}
	return nil
}

// Start begins to renew. It may be called once; Close ends it.
func (k *Keeper) Start(r Renewer) {
	ctx, cancel := context.WithCancel(context.Background())
	k.stop = cancel
	k.done.Go(func() { k.run(ctx, r) })
}

// Close ends the renewal, and waits for it. The credential stays usable.
func (k *Keeper) Close() {
	if k.stop != nil {
		k.stop()
	}
	k.done.Wait()
}

func (k *Keeper) run(ctx context.Context, r Renewer) {
	jitter := rand.New(k.cfg.Rand)
	for held, due := k.Current(), k.due(jitter); ; {
		if c := k.Current(); c != held { // replaced from outside
			held, due = c, k.due(jitter)
		}
		needed := func() bool { return !k.cfg.Now().Before(due) || k.Current().Premature(k.cfg.Now()) }
		if !needed() {
			if !wait.Sleep(ctx, min(due.Sub(k.cfg.Now()), renewLook)) {
				return
			}
			continue
		}
		for backoff := renewBackoffMin; needed(); backoff = min(2*backoff, renewBackoffMax) {
			err := k.renew(ctx, r)
			if ctx.Err() != nil {
				return
			}
			if err == nil {
				break
			}
			k.failure.Store(&err)
			if k.Current().Invalid(k.cfg.Now()) {
				backoff = min(backoff, renewBackoffEnded)
			}
			// Half of it is drawn, so that nodes which failed together come back apart.
			pause := backoff/2 + time.Duration(jitter.Int64N(int64(backoff/2)))
			k.cfg.Log.Warn("could not renew the certificate", "error", err, "expires", k.NotAfter(), "again_in", pause)
			if !wait.Sleep(ctx, pause) {
				return
			}
		}
		k.failure.Store(nil) // it is renewed, or the clock was set right
		held, due = k.Current(), k.due(jitter)
		if soonest := k.cfg.Now().Add(renewBackoffMin); due.Before(soonest) {
			due = soonest // the issuer's clock is far behind: do not spin
		}
	}
}

// due is two thirds into the certificate's life, give or take a twentieth of it: the
// last quarter at least is left for trying again.
func (k *Keeper) due(jitter *rand.Rand) time.Time {
	c := k.Current()
	return c.RenewalTime().Add(time.Duration((jitter.Float64() - 0.5) * float64(c.lifetime()) / 10))
}

// Renew exchanges the certificate at once. It is for before Start.
func (k *Keeper) Renew(ctx context.Context, r Renewer) error { return k.renew(ctx, r) }

func (k *Keeper) renew(ctx context.Context, r Renewer) error {
	ctx, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	old := k.Current()
	csr, err := NewCSR(old.key)
	if err != nil {
		return err
	}
	chain, roots, err := r.Renew(ctx, csr)
	if err != nil {
		return err
	}
	return k.Update(func(held *Credential) (*Credential, error) {
		if held != old { // An update has overtaken this renewal.
			return held, nil
		}
		c, err := k.Answered(chain, roots)
		if err != nil {
			return nil, err
		}
		if k.cfg.Save != nil {
			if err := k.cfg.Save(c); err != nil {
				return nil, errors.Join(errors.New("could not store the new certificate"), err)
			}
		}
		k.cfg.Log.Info("certificate renewed", "expires", c.identity.NotAfter, "serial", c.identity.Serial)
		return c, nil
	})
}

// Answered is the credential that a voter's answer makes, or why it makes none that is better
// than the one in use.
func (k *Keeper) Answered(chain, roots []*x509.Certificate) (*Credential, error) {
	old := k.Current()
	c, err := NewCredential(old.identity.Cluster, old.key, chain, FollowRoots(old.roots, roots, chain))
	if err != nil {
		return nil, err
	}
	if err := k.checkHolder(c); err != nil {
		return nil, err
	}
	if now := k.cfg.Now(); old.Premature(now) {
		if c.Premature(now) {
			return nil, fault.New(fault.CodeIssuer, "the new certificate is also not valid before %s: this node's clock is behind, or the voter's clock is ahead", c.ValidFrom().Format(time.RFC3339))
		}
		return c, nil
	}
	if !c.identity.NotAfter.After(old.identity.NotAfter) {
		return nil, fault.New(fault.CodeIssuer, "the new certificate expires at %s, which is no later than the old certificate", c.identity.NotAfter.Format(time.RFC3339))
	}
	return c, nil
}
