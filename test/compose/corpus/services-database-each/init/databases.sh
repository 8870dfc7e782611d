#!/bin/sh
python3 /opt/create.py "$POSTGRES_MULTIPLE_DATABASES"
