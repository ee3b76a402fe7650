package tracing

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	firstPause     = time.Second // between two attempts; it doubles up to longestPause
	longestPause   = 15 * time.Second
	maxAnswerBytes = 64 << 10
)

// temporaryError is a failure after which the protocol asks for another attempt.
type temporaryError struct {
	error
	retryAfter time.Duration
}

// send posts a message until the collector takes it, refuses it for good, or the time is over.
func (e *exporter) send(ctx context.Context, m exportRequest) error {
	body, err := json.Marshal(m)
	if err != nil {
		return err
	}
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := e.post(ctx, body)
		temporary, ok := errors.AsType[temporaryError](err)
		if !ok {
			return err
		}
		select {
		case <-time.After(max(pause, temporary.retryAfter)):
		case <-ctx.Done():
			return err
		case <-e.closed:
			return err
		}
	}
}

func (e *exporter) post(ctx context.Context, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	maps.Copy(req.Header, e.headers)
	req.Header.Set("Content-Type", "application/json")
	resp, err := e.client.Do(req)
	if err != nil {
		return temporaryError{error: err}
	}
	defer resp.Body.Close()
	answer, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes)) // The status decides, even if the body is cut short.
	if resp.StatusCode/100 == 2 {
		e.logPartialSuccess(answer)
		return nil
	}
	err = fmt.Errorf("the collector responded with %s: %.1024q", resp.Status, answer)
	switch resp.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return temporaryError{err, retryAfter(resp.Header.Get("Retry-After"))}
	}
	return err
}

// retryAfter reads the header in either form, seconds or a date. It returns 0 for anything else.
func retryAfter(value string) time.Duration {
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(value); err == nil {
		return time.Until(date)
	}
	return 0
}

// logPartialSuccess reports spans that the collector rejected, or its warning. The protocol forbids
// sending those spans again.
func (e *exporter) logPartialSuccess(answer []byte) {
	var m struct {
		PartialSuccess struct {
			RejectedSpans json.Number `json:"rejectedSpans"` // a number, or a string of digits
			ErrorMessage  string      `json:"errorMessage"`
		} `json:"partialSuccess"`
	}
	if json.Unmarshal(answer, &m) != nil {
		return
	}
	rejected, _ := m.PartialSuccess.RejectedSpans.Int64()
	if message := m.PartialSuccess.ErrorMessage; rejected > 0 || message != "" {
		e.log.Warn("the trace collector reports a partial success", "rejected_spans", rejected, "message", fmt.Sprintf("%.1024s", message))
	}
}

var headerName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")
})

// parseHeaders reads NAME=VALUE,NAME=VALUE with percent-encoded values. Its errors do not quote the
// text, which usually holds a secret.
func parseHeaders(text string) (http.Header, error) {
	headers := http.Header{}
	for i, pair := range strings.Split(text, ",") {
		if strings.TrimSpace(pair) == "" {
			continue
		}
		name, encoded, found := strings.Cut(pair, "=")
		name = strings.TrimSpace(name)
		value, err := url.PathUnescape(strings.TrimSpace(encoded))
		control := func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }
		if !found || err != nil || !headerName().MatchString(name) || strings.ContainsFunc(value, control) {
			return nil, fmt.Errorf("OTLP header %d is invalid: write NAME=VALUE, with commas and percent signs in the value percent-encoded", i+1)
		}
		headers.Add(name, value)
	}
	return headers, nil
}
