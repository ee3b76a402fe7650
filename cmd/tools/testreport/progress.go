package main

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// progress receives the output of tests, and regularly prints its latest line.
type progress struct {
	mutex  sync.Mutex
	latest string
}

func (p *progress) Write(text []byte) (int, error) {
	lines := strings.TrimSpace(string(text))
	if lines != "" {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.latest = strings.TrimSpace(lines[strings.LastIndexByte(lines, '\n')+1:])
	}
	return len(text), nil
}

func (p *progress) latestLine() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.latest == "" {
		return "no output yet"
	}
	return p.latest
}

// start prints the name, the elapsed time and the latest line to out once a minute, until stop is called.
func (p *progress) start(out io.Writer, name string) (stop func()) {
	began := time.Now()
	stopped := make(chan struct{})
	var printer sync.WaitGroup
	printer.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(time.Minute):
				fmt.Fprintf(out, "%s has run for %s: %s\n", name, time.Since(began).Round(time.Second), p.latestLine())
			}
		}
	})
	return func() {
		close(stopped)
		printer.Wait()
	}
}
