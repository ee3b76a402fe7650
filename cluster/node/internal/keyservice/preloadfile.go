package keyservice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"sync"
	"time"

	"rpp-node/cluster/node/internal/view"
)

const (
	preloadFileName     = "preloads.json"
	preloadFileFormat   = "rpp-preloads-1"
	preloadFileBytesMax = 64 << 10
)

// preloadFile is a voter's copy of the requests to preload. docs/formats/member.md describes it.
type preloadFile struct {
	Format      string        `json:"format"`
	RequestedMS view.Preloads `json:"requested_ms"`
}

func encodePreloads(p view.Preloads) []byte {
	encoded, _ := json.Marshal(preloadFile{preloadFileFormat, p}) // Texts and integers are always valid.
	return append(encoded, '\n')
}

func decodePreloads(encoded []byte) (view.Preloads, error) {
	var f preloadFile
	if err := json.Unmarshal(encoded, &f); err != nil {
		return nil, err
	}
	if f.Format != preloadFileFormat {
		return nil, fmt.Errorf("the format is not %s", preloadFileFormat)
	}
	return f.RequestedMS, nil
}

// storedPreloads is what this process knows of the file.
type storedPreloads struct {
	mu      sync.Mutex // guards the other fields, and is held while the file is read or written
	read    bool
	content view.Preloads
}

// KeepPreloads makes the requests to preload outlive a restart of all voters. It runs on a voter until ctx is done.
func (ks *Service) KeepPreloads(ctx context.Context) {
	// A device serves a request once, so the stored requests must wait until the state lists all keys.
	for ks.Commit.CatchUp(ctx) != nil {
		select {
		case <-ctx.Done():
			return
		case <-time.After(watchPause):
		}
	}
	for {
		_, changed := ks.View.Preloads()
		ks.syncPreloads()
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}

// syncPreloads adds the stored requests to the known requests, and stores the result. A failure only makes a first job slower.
func (ks *Service) syncPreloads() {
	stored := &ks.preloads
	stored.mu.Lock()
	defer stored.mu.Unlock()
	path := filepath.Join(string(ks.Self.Dir), preloadFileName)
	if !stored.read {
		encoded, _, err := ks.Self.Disk.Read(path, preloadFileBytesMax)
		if err == nil {
			stored.content, err = decodePreloads(encoded)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			ks.Self.Log.Warn("cannot read the requests to preload; the leader or the next preload replaces the file", "file", path, "error", err)
		}
		stored.read = true
		ks.View.RequestPreloads(stored.content)
	}
	known, _ := ks.View.Preloads()
	if maps.Equal(known, stored.content) {
		return
	}
	if err := ks.Self.Disk.WriteAtomic(path, encodePreloads(known), 0o600); err != nil {
		ks.Self.Log.Warn("cannot store the requests to preload", "file", path, "error", err)
		return
	}
	stored.content = known
}
