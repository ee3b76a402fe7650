package console

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"net/http"
	"sync"
	"time"

	"rpp-node/cluster/fault"
)

const cookieName = "rpp-console"

// session admits only the first browser that presents the ticket, a single-use token in the invitation's path.
type session struct {
	ctx    context.Context
	idle   time.Duration
	invite func(path string)
	// base is where the page lies. Browsers send a host's cookies to all its ports, other users' servers among
	// them, but only below the cookie's path: so that is a secret too.
	base string

	mu             sync.Mutex // guards the rest
	ticket, cookie string     // one of them is empty
	open           int        // requests
	end            *time.Timer
}

// Private serves the endpoint to the first browser that opens the path passed to invite. When no page has been in
// view for the idle time, the session ends and invite is called with a new path.
func (d Endpoint) Private(ctx context.Context, idle time.Duration, invite func(path string)) http.Handler {
	s := &session{ctx: ctx, idle: idle, invite: invite, base: "/" + rand.Text()}
	mux := d.routes(ctx, s.base, s.admit)
	mux.Handle("GET /enter/{ticket}", guarded(http.HandlerFunc(s.enter)))
	mux.Handle("GET /", guarded(http.HandlerFunc(s.enter)))
	// A page of an earlier run of the command calls below that run's path.
	mux.Handle("POST /", guarded(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { refuse(w, errNoSession) })))
	s.renew()
	return mux
}

func (s *session) renew() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open == 0 && s.ctx.Err() == nil {
		s.ticket, s.cookie = rand.Text(), ""
		s.invite("/enter/" + s.ticket)
	}
}

func matches(secret, shown string) bool {
	return secret != "" && subtle.ConstantTimeCompare([]byte(secret), []byte(shown)) == 1
}

var errNoSession = denied(fault.CodeUnauthenticated, "This browser has no session. A login URL works only once, and a session ends when it is idle or the command restarts.",
	"open the latest login URL that the command printed, or restart 'rpp-node console'")

func (s *session) enter(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !matches(s.ticket, r.PathValue("ticket")) {
		http.Error(w, "A login URL works only once. Continue in the browser tab that it opened, or run 'rpp-node console' to get a new URL.", http.StatusForbidden)
		return
	}
	s.ticket, s.cookie, s.end = "", rand.Text(), time.AfterFunc(s.idle, s.renew)
	http.SetCookie(w, &http.Cookie{Name: cookieName, Value: s.cookie, Path: s.base, HttpOnly: true, SameSite: http.SameSiteStrictMode})
	http.Redirect(w, r, s.base+"/", http.StatusSeeOther)
}

func (s *session) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c, err := r.Cookie(cookieName); err != nil || !s.begin(c.Value) {
			refuse(w, errNoSession)
			return
		}
		defer s.finish()
		next.ServeHTTP(w, r)
	})
}

func (s *session) begin(cookie string) (ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ok = matches(s.cookie, cookie); ok {
		s.open++
	}
	return ok
}

func (s *session) finish() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open--
	s.end.Reset(s.idle)
}
