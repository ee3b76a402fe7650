// Package console serves the web console (docs/operate/console.md). It has two kinds of Endpoint. A node's
// endpoint is read-only and shows no jobs. A user's endpoint requires a session and acts with that user's identity.
//
// A node and 'rpp-node console' call it. It runs on the goroutines of their HTTP servers; a session has a timer.
// Requests from another origin or for another host name are refused. Only the calls that an Endpoint lists reach the cluster.
//
// The page's source is in web, and its TypeScript types are generated from the protobuf definitions. The directory
// page holds the built files. The page uses Preact and uPlot, whose MIT licences head the bundle. 'make generate'
// derives the types and runs esbuild. The bundle is committed, so 'go build' needs no Node.js.
//
// 'make gate-console' tests the page in a browser. After a change to the page, 'make console-images' takes the
// manual's screenshots again, and a test fails until that is done.
package console

//go:generate go run ./internal/gen
//go:generate npm ci --loglevel=error --prefix web
//go:generate go run -C web .
