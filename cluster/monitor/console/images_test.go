package console

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

var updateImages = flag.Bool("update-images", false, "take the manual's screenshots again")

const (
	imagesDir = "../../../docs/images"
	// imagesSum has the digests of the page and of the screenshots that were taken of it.
	imagesSum = "testdata/images.sum"
)

// TestManualImagesShowThisPage fails if the page has changed since web/gate/pictures.mts took the manual's screenshots,
// or if a screenshot was replaced by other means. It compares digests, because pixels depend on the fonts and the clock.
func TestManualImagesShowThisPage(t *testing.T) {
	if *updateImages {
		takeImages(t)
	}
	paths, err := filepath.Glob(imagesDir + "/console-*.png")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Sorted(maps.Values(pageFiles)) {
		paths = append(paths, "page/"+name)
	}
	var digests []byte
	for _, path := range paths {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		digests = fmt.Appendf(digests, "%x  %s\n", sha256.Sum256(b), path)
	}
	if *updateImages {
		if err := os.WriteFile(imagesSum, digests, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if recorded, err := os.ReadFile(imagesSum); err != nil || string(recorded) != string(digests) {
		t.Errorf("the manual's screenshots do not show this version of the console: run 'make console-images', look at them, and commit them (%v)", err)
	}
}

// takeImages replaces the manual's screenshots.
func takeImages(t *testing.T) {
	const shots = "../../../artifacts/console"
	run(t, append(browserEnv(t, "../"+shots), clusterEnv(t, t.TempDir())...), "npm", "run", "--silent", "--prefix", "web", "images")
	taken, err := filepath.Glob(shots + "/console-*.png")
	if err != nil || len(taken) == 0 {
		t.Fatalf("no screenshot was taken: %v", err)
	}
	for _, path := range taken {
		if err := os.Rename(path, filepath.Join(imagesDir, filepath.Base(path))); err != nil {
			t.Fatal(err)
		}
	}
}
