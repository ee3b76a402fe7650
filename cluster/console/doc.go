// Package console serves the console's page (docs/console.md), by two doors: a node's, read-only and without
// jobs, and a person's, behind a session.
//
// A node and 'rpp-node console' call it. It runs on the goroutines of their HTTP servers; a session has a timer.
// Nothing is answered to another site or under another host's name, and only a Door's own calls reach a cluster.
//
// The page's source is in web. Its types are generated from the contracts, and page is what is made of it.
package console

//go:generate go run ./internal/gen
//go:generate npm ci --silent --prefix web
//go:generate go run -C web .
