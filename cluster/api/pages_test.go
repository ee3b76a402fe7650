package api

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// slowLink is a connection that takes frameBytes a second, and respects its write deadline.
type slowLink struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (l *slowLink) SetWriteDeadline(at time.Time) error {
	l.deadline = at
	return nil
}

func (l *slowLink) Write(p []byte) (int, error) {
	time.Sleep(time.Duration(len(p)) * time.Second / frameBytes)
	if time.Now().After(l.deadline) {
		return 0, os.ErrDeadlineExceeded
	}
	return l.ResponseRecorder.Write(p)
}

func TestLargePageIsSentOverASlowLink(t *testing.T) {
	const size = 100 * frameBytes
	_, n := solo(t)
	synctest.Test(t, func(t *testing.T) {
		link := &slowLink{ResponseRecorder: httptest.NewRecorder()}
		n.Pages(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout)) // as package health does
			w.Write(make([]byte, size))
		})).ServeHTTP(link, new(http.Request))
		if link.Body.Len() != size {
			t.Errorf("%d bytes of %d were sent", link.Body.Len(), size)
		}
	})
}

// tricklingPage sends one byte a second for two minutes, and then nothing.
type tricklingPage struct{}

func (tricklingPage) RoundTrip(r *http.Request) (*http.Response, error) {
	body, w := io.Pipe()
	go func() {
		for range 120 {
			time.Sleep(time.Second)
			w.Write([]byte{0})
		}
		<-r.Context().Done()
		w.CloseWithError(r.Context().Err())
	}()
	return &http.Response{StatusCode: http.StatusOK, Body: body}, nil
}

func TestPageFailsOnlyWithoutProgress(t *testing.T) {
	t.Run("the client's limit", func(t *testing.T) { readTricklingPage(t, ctx, stallLimitDefault) })
	t.Run("the context's limit", func(t *testing.T) { readTricklingPage(t, WithStallLimit(ctx, testLimit), testLimit.After) })
}

func readTricklingPage(t *testing.T, ctx context.Context, limit time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		client := NewClient(ClientConfig{HTTP: &http.Client{Transport: tricklingPage{}}})
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "https://a:1/metrics", nil)
		began := time.Now()
		resp, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if n, err := io.Copy(io.Discard, resp.Body); n != 120 || err == nil || time.Since(began) != 2*time.Minute+limit {
			t.Errorf("%d bytes after %s: %v", n, time.Since(began), err)
		}
	})
}
