module network

go 1.23
