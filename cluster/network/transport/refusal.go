package transport

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"time"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/identity"
)

// A client cannot tell a connection that was closed at a limit from a node that has died. An HTTP connection that
// exceeds a limit therefore stays open for a moment, in which the Server answers its requests with the reason.

// Scope says whose connections have reached a limit.
type Scope string

// The scopes of the limits on connections.
const (
	ScopePeer   Scope = "peer" // one identity, or one address without a certificate
	ScopeTenant Scope = "tenant"
	ScopeNode   Scope = "node"
)

// Refusal is the reason for which a Listener has not admitted a connection.
type Refusal struct {
	Scope Scope
	Open  string        // what the scope already has, such as "64 open connections"
	Role  identity.Role // of the refused peer
}

func refusalf(scope Scope, format string, args ...any) *Refusal {
	return &Refusal{Scope: scope, Open: fmt.Sprintf(format, args...)}
}

func (r *Refusal) Error() string { return fmt.Sprintf("this %s already has %s", r.Scope, r.Open) }

// RefusalHandler answers a request on a refused connection.
type RefusalHandler func(http.ResponseWriter, *http.Request, *Refusal)

// explain hands a refused connection to the Server. The connection loses its identity, so that it can do nothing else.
// It ends after refusedLifetime, or earlier if it must make way for newer ones.
func (l *Listener) explain(ctx context.Context, c *conn, t *tls.Conn, why *Refusal) {
	l.noteRefusal(c, why)
	why.Role = c.identity.Role
	c.refusal = why
	c.identity = identity.Identity{}
	c.windows = smallWindows
	c.onClose = func() { l.refused.remove(c) }
	c.expiry = time.AfterFunc(stretch.Timeout(refusedLifetime), func() { c.Conn.Close() })
	shed, ok := l.refused.add(c)
	if shed != nil {
		shed.Close()
	}
	if !ok || l.http.put(ctx, t) != nil {
		c.Close()
	}
}

// withRefusals returns a handler that passes the requests on refused connections to refuse, and all others to h.
func withRefusals(h http.Handler, refuse RefusalHandler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, _ := r.Context().Value(peerKey{}).(calling)
		if c.refusal == nil {
			h.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Connection", "close") // The client's next attempt needs a new connection. HTTP/2 sends GOAWAY.
		refuse(w, r, c.refusal)
	})
}
