"""Runs the check that the argument names, in a new bucket."""
import io
import os
import sys

import boto3
import requests
from botocore.config import Config
from botocore.exceptions import ClientError


def client(access_key):
    return boto3.client(
        "s3",
        endpoint_url=os.environ["ORIGIN"],
        region_name="us-east-1",
        aws_access_key_id=access_key,
        aws_secret_access_key=os.environ["SECRET_KEY"],
        config=Config(signature_version="s3v4", s3={"addressing_style": "path"}, retries={"total_max_attempts": 1}),
    )


def parts():
    sent, received = os.urandom(20_000_000), io.BytesIO()
    s3.upload_fileobj(io.BytesIO(sent), bucket, "large")
    s3.download_fileobj(bucket, "large", received)
    assert received.getvalue() == sent


def store(*keys):
    for key in keys:
        s3.put_object(Bucket=bucket, Key=key, Body=key.encode())
        assert s3.get_object(Bucket=bucket, Key=key)["Body"].read() == key.encode()


def escaped_keys():
    store("win\\path.txt", "a b+ü;%.txt")


def repeated_slashes():
    store("/lead.txt", "a//b.txt")


def presigned():
    s3.put_object(Bucket=bucket, Key="text", Body=b"x" * 900, ContentType="text/plain")
    url = s3.generate_presigned_url("get_object", {"Bucket": bucket, "Key": "text"})
    first = requests.get(url)
    assert first.text == "x" * 900
    assert requests.get(url, headers={"If-None-Match": first.headers["ETag"]}).status_code == 304


def refused():
    body = io.BytesIO(bytes(8_000_000))
    try:
        client("unknown").put_object(Bucket=bucket, Key="refused", Body=body)
    except ClientError as error:
        assert error.response["Error"]["Code"] == "InvalidAccessKeyId", error
    else:
        raise AssertionError("the upload was accepted")


s3, bucket = client(os.environ["ACCESS_KEY"]), os.environ["ID"]
s3.create_bucket(Bucket=bucket)
globals()[sys.argv[1]]()
