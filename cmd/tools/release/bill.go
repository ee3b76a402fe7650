package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// bill is the program's bill of materials (CycloneDX): the modules that Go has recorded in
// it, with the checksums that go.sum has of them.
func (r *release) bill(program string, info *debug.BuildInfo, modules []module) ([]byte, error) {
	data, err := os.ReadFile(program)
	if err != nil {
		return nil, err
	}
	digest := sha256.Sum256(data)
	self := cdx.Component{
		BOMRef: "rpp-node", Type: cdx.ComponentTypeApplication, Name: "rpp-node", Version: r.version,
		Hashes:     &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", digest)}},
		Licenses:   licencesOf([]string{"Apache-2.0"}),
		PackageURL: packageURL("rpp-node", r.version),
	}
	settings := []cdx.Property{}
	for _, s := range info.Settings {
		settings = append(settings, cdx.Property{Name: "go:build:" + s.Key, Value: s.Value})
	}
	self.Properties = &settings

	components, refs := []cdx.Component{}, []string{}
	for _, m := range modules {
		purl := packageURL(m.path, m.version)
		c := cdx.Component{BOMRef: purl, Type: cdx.ComponentTypeLibrary, Name: m.path, Version: m.version, PackageURL: purl, Licenses: licencesOf(m.licences)}
		if sum, ok := strings.CutPrefix(m.sum, "h1:"); ok {
			raw, err := base64.StdEncoding.DecodeString(sum)
			if err != nil {
				return nil, fmt.Errorf("%s: sum %q: %w", m.path, m.sum, err)
			}
			c.Hashes = &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", raw)}}
		}
		components, refs = append(components, c), append(refs, purl)
	}

	b := cdx.NewBOM()
	// A UUID of version 8 is whatever its maker says: here it names the program.
	id := digest
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0x3f|0x80
	b.SerialNumber = fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
	b.Metadata = &cdx.Metadata{Timestamp: r.time.Format(time.RFC3339), Component: &self}
	b.Components = &components
	b.Dependencies = &[]cdx.Dependency{{Ref: self.BOMRef, Dependencies: &refs}}
	var out bytes.Buffer
	err = cdx.NewBOMEncoder(&out, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(b, cdx.SpecVersion1_6)
	return out.Bytes(), err
}

// packageURL names a module for scanners.
func packageURL(path, version string) string {
	return "pkg:golang/" + path + "@" + strings.ReplaceAll(version, "+", "%2B") + "?type=module"
}

func licencesOf(names []string) *cdx.Licenses {
	list := cdx.Licenses{}
	for _, n := range names {
		list = append(list, cdx.LicenseChoice{License: &cdx.License{ID: n}})
	}
	return &list
}
