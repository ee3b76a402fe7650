// A module of its own keeps the bundler, and whatever npm installs here, out of the product's.
module bundle

go 1.27.5

require github.com/evanw/esbuild v0.28.2

require golang.org/x/sys v0.51.0 // indirect
