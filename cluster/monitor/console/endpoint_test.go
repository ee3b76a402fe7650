package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// ask sends a request as the page would, but for the headers that are named.
func ask(h http.Handler, method, path string, headers ...string) *httptest.ResponseRecorder {
	ctx, cancel := context.WithTimeout(context.Background(), 2500*time.Millisecond)
	defer cancel()
	r, w := httptest.NewRequestWithContext(ctx, method, "http://127.0.0.1:7402"+path, strings.NewReader("{}")), httptest.NewRecorder()
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	r.Host = cmp.Or(r.Header.Get("Host"), r.Host)
	h.ServeHTTP(w, r)
	return w
}

func TestOtherSitesStayOut(t *testing.T) {
	h := NodeEndpoint(t.Context(), nil, http.NotFoundHandler())
	for request, want := range map[string]int{
		"GET /": 200, "GET /console.js Host LocalHost:9": 200, "GET / Host [::1]:7402": 200,
		"GET / Sec-Fetch-Site cross-site Sec-Fetch-Dest document": 200,
		"POST /call/Console/Viewer Origin http://127.0.0.1:7402":  200,

		"GET / Host rebound.example": 403, "GET /events Host 127.0.0.1.example": 403, "GET /events Sec-Fetch-Site same-site": 403,
		"POST /call/Console/Viewer Origin http://127.0.0.1:8080": 403, "POST /call/Console/Viewer Origin null": 403,

		"POST /call/Job/List": 404, "GET /metrics Host localhost:9090": 404, // the other pages' business
	} {
		words := strings.Fields(request)
		if w := ask(h, words[0], words[1], words[2:]...); w.Code != want || want != 404 && w.Header().Get("Content-Security-Policy") != policy {
			t.Errorf("%s: %d, want %d; %v", request, w.Code, want, w.Header())
		}
	}
}

func TestEveryPathChecksTheHost(t *testing.T) {
	h := NodeEndpoint(t.Context(), nil, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for _, path := range []string{"/status/cluster", "/status/node", "/metrics", "/health", "/health/ready", "/unknown"} {
		for host, want := range map[string]int{
			"127.0.0.1:7402": 200, "localhost": 200, "[::1]:7402": 200, "rebound.example:7402": 403, "localhost.example": 403, "0.0.0.0:7402": 403,
		} {
			if w := ask(h, "GET", path, "Host", host); w.Code != want {
				t.Errorf("%s for %s: %d, want %d", path, host, w.Code, want)
			}
		}
	}
}

func TestSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		invited := make(chan string, 3)
		h := Endpoint{Status: crowd}.Private(t.Context(), time.Second, func(path string) { invited <- path })
		ticket := <-invited
		entered := ask(h, "GET", ticket)
		c, base := entered.Result().Cookies()[0], entered.Header().Get("Location")
		if !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Path+"/" != base || len(base) < 20 {
			t.Errorf("cookie %+v for %s", c, base)
		}
		want := func(code int, method, path, cookie string) {
			t.Helper()
			if w := ask(h, method, path, "Cookie", cookieName+"="+cookie); w.Code != code || code == 403 && strings.Contains(fmt.Sprint(w.Header(), w.Body), c.Path) {
				t.Errorf("%s: %d, want %d", path, w.Code, code)
			}
		}
		for _, path := range []string{ticket, "/", "/enter/", base + "events"} {
			want(403, "GET", path, "")
		}
		want(403, "POST", base+"call/Console/Viewer", "guessed")
		want(403, "POST", "/earlier-run/call/Console/Viewer", c.Value)
		want(200, "GET", base+"events", c.Value) // for longer than it may be idle
		want(200, "POST", base+"call/Console/Viewer", c.Value)
		time.Sleep(2 * time.Second)
		want(403, "POST", base+"call/Console/Viewer", c.Value)
		want(403, "POST", base+"call/Console/Viewer", "")
		want(303, "GET", <-invited, "")
	})
}

// A node's endpoint names no job and no tenant, sends a node again only if it has changed, and asks once for all pages.
func TestNodeEndpointStreams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked := 0
		h := NodeEndpoint(t.Context(), func(ctx context.Context) (*rppv1.StatusResponse, error) {
			asked++
			return crowd(ctx)
		}, http.NotFoundHandler())
		go ask(h, "GET", "/events")
		body := ask(h, "GET", "/events").Body.String()
		synctest.Wait()
		var changed []int
		for _, event := range strings.Split(body, "data: ")[1:] {
			u := new(consolev1.Update)
			if err := protojson.Unmarshal([]byte(event), u); err != nil {
				t.Fatal(err)
			}
			changed = append(changed, len(u.Changed))
		}
		if found := regexp.MustCompile(`"job": ?"[^"]|tenant`).FindString(body); found != "" || asked != 3 || !slices.Equal(changed, []int{68, 64, 64}) {
			t.Errorf("found %q; asked %d times; nodes sent: %v", found, asked, changed)
		}
	})
}
