package console

import (
	"context"
	"embed"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/redact"
	"rpp-node/prover/circuit"
)

//go:embed page
var page embed.FS

var pageFiles = map[string]string{"/{$}": "index.html", "/console.js": "console.js", "/console.css": "console.css"}

// policy lets the page run its own script, and call its endpoint. Trusted types forbid turning text into markup.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

// Status returns the status of a cluster. The caller may modify the result.
type Status func(context.Context) (*rppv1.StatusResponse, error)

// Endpoint serves the console, and defines what the page can see and do.
type Endpoint struct {
	Name, Tenant, Flags string // as in consolev1.Viewer
	Status              Status
	Calls               map[string]Call
}

// WithHistory adds to an endpoint the call that the plots of the last hour need.
func WithHistory(history func(context.Context, *rppv1.HistoryQuery) (*rppv1.History, error)) func(*Endpoint) {
	return func(d *Endpoint) { d.Calls["Console/History"] = Answer(history) }
}

// NodeEndpoint serves the console beside a node's other pages. It asks for no identity, so it has the view of a tenant
// without jobs. Its streams end with ctx.
func NodeEndpoint(ctx context.Context, status Status, others http.Handler, options ...func(*Endpoint)) http.Handler {
	d := Endpoint{Calls: map[string]Call{}, Status: func(ctx context.Context) (*rppv1.StatusResponse, error) {
		s, err := status(ctx)
		if err != nil {
			return nil, err
		}
		s = redact.Message(redact.Reader{}, s)
		for _, m := range s.GetMembers() {
			for _, d := range m.Devices {
				d.Running = nil
			}
		}
		return s, nil
	}}
	for _, apply := range options {
		apply(&d)
	}
	mux := d.routes(ctx, "", func(h http.Handler) http.Handler { return h })
	mux.Handle("/", localOnly(others))
	return mux
}

// routes serves the page below a path. All but its files, which are no secret, goes through admit.
func (d Endpoint) routes(ctx context.Context, base string, admit func(http.Handler) http.Handler) *http.ServeMux {
	mux := http.NewServeMux()
	for path, name := range pageFiles {
		mux.Handle("GET "+base+path, guarded(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			http.ServeFileFS(w, r, page, "page/"+name)
		})))
	}
	viewer := &consolev1.Viewer{Name: d.Name, Tenant: d.Tenant, Flags: d.Flags, WitnessBytes: circuit.MaxWitnessBytes}
	for _, f := range circuit.Families() {
		viewer.Families = append(viewer.Families, f.Name)
	}
	calls := map[string]Call{"Console/Viewer": Answer(func(context.Context, *consolev1.Nothing) (*consolev1.Viewer, error) { return viewer, nil })}
	maps.Copy(calls, d.Calls)
	viewer.Calls = slices.Sorted(maps.Keys(calls))
	for name, c := range calls {
		mux.Handle("POST "+base+"/call/"+name, guarded(admit(c)))
	}
	mux.Handle("GET "+base+"/events", guarded(admit(&feed{ctx: ctx, status: d.Status, families: viewer.Families})))
	return mux
}

// guarded keeps other sites out: those that call from their own pages, and those whose name has been pointed at
// this machine. Any port will do, for a tunnel's sake, and any site may link to the page.
func guarded(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range map[string]string{
			"Content-Security-Policy": policy, "X-Content-Type-Options": "nosniff", "Referrer-Policy": "same-origin",
			"Cross-Origin-Resource-Policy": "same-origin", "Cache-Control": "no-store",
		} {
			w.Header().Set(name, value)
		}
		origin, site := r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site")
		linked := r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Dest") == "document"
		switch {
		case !isLocal(r.Host):
			refuse(w, denied(fault.CodeDenied, "the console accepts only requests for localhost", "open the console on its own machine, or through an SSH tunnel (ssh -L)"))
		case origin != "" && origin != "http://"+r.Host, site != "" && site != "same-origin" && !linked:
			refuse(w, denied(fault.CodeDenied, "the console refuses requests from other web sites", ""))
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// localOnly refuses requests for another host's name, which a browser sends for a site whose name has been
// pointed at this machine (DNS rebinding). A request without a Host header comes from no browser.
func localOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host != "" && !isLocal(r.Host) {
			refuse(w, denied(fault.CodeDenied, "the status port accepts only requests for localhost or a loopback address",
				"use 127.0.0.1 in the URL, or read the same path on the TLS port with a certificate"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// isLocal reports whether a Host header names this machine, at any port.
func isLocal(header string) bool {
	host := (&url.URL{Host: header}).Hostname()
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

func denied(code fault.Code, message, remedy string) error {
	e := fault.New(code, "%s", message)
	e.Remedy = remedy
	return e
}
