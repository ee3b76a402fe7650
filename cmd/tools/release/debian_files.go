package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"
)

const copyrightFile = "share/doc/rpp-node/copyright"

const changelog = `rpp-node (%s) unstable; urgency=medium

  * Build of the commit that the version names. CHANGELOG.md lists the
    changes, and reference/compatibility.md says what stays the same.

 -- rpp-node maintainers <maintainers@rpp-node.invalid>  %s
`

// apacheTerms matches the terms of the Apache License. It leaves out the appendix, where modules
// put their copyright lines.
var apacheTerms = regexp.MustCompile(`(?s)Apache License\s+Version 2\.0, January 2004.*?accepting\s+any\s+such\s+warranty\s+or\s+additional\s+liability\.(\s+END OF TERMS AND CONDITIONS)?`)

// debianFiles adapts the files of a release to Debian's policy: manual pages are compressed, there
// is a changelog, and the Apache License is referred to instead of repeated.
func (r *release) debianFiles(files []file) ([]file, error) {
	adapted := []file{{"share/doc/rpp-node/changelog", 0o644, fmt.Appendf(nil, changelog, r.version, r.time.Format(time.RFC1123Z))}}
	adapted = append(adapted, files...)
	for i := range adapted {
		switch f := &adapted[i]; {
		case i == 0 || strings.HasPrefix(f.name, "share/man/"):
			data, err := compress(f.data)
			if err != nil {
				return nil, err
			}
			f.name, f.data = f.name+".gz", data
		case f.name == copyrightFile:
			f.data = apacheTerms.ReplaceAll(f.data, []byte("The terms are in /usr/share/common-licenses/Apache-2.0."))
		}
	}
	return adapted, nil
}

// compress is gzip -9n.
func compress(data []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(data)
	err = errors.Join(err, w.Close())
	return b.Bytes(), err
}
