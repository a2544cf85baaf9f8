# Publishes a tag like v1.0.0. docs/internals/releases.md says what to set up first.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The image for amd64 gets its system libraries from here.
    container: debian:12
    steps:
      - run: |
          apt-get update
          apt-get upgrade -y
          apt-get install -y --no-install-recommends binutils ca-certificates curl git libatomic1 unzip
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - name: Compare the tag with the version
        run: |
          grep -qxF "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml ||
            { echo "The tag $GITHUB_REF_NAME is not v and the version in pom.xml"; exit 1; }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - run: ./relais package --all
      - uses: actions/upload-artifact@v4
        with: { name: packages, path: target/packages, compression-level: 0, if-no-files-found: error }

  registry:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with: { name: packages }
      - name: Push the images and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for cpu in amd64 arm64; do
            docker load -i "relais-$version-image-$cpu.tar"
            docker tag "relais:$version" "$image:$version-$cpu"
            docker push "$image:$version-$cpu"
          done
          tags=(--tag "$image:$version")
          [[ $version = *-* ]] || tags+=(--tag "$image:latest")
          docker buildx imagetools create "${tags[@]}" "$image:$version"-{amd64,arm64}
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm push "relais-$version-chart.tgz" "oci://${image%/*}/charts"

  downloads:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with: { name: packages }
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum --check SHA256SUMS
          pages=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          options=(--repo "$GITHUB_REPOSITORY" --verify-tag --title "Relais ${GITHUB_REF_NAME#v}")
          [[ $GITHUB_REF_NAME != *-* ]] || options+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" ./* "${options[@]}" \
            --notes "[How to install]($pages/docs/install.md), and [what is new]($pages/CHANGELOG.md)."

  maven-central:
    if: vars.MAVEN_CENTRAL == 'true'
    needs: [test, build]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v4
        with: { name: packages }
      - name: Sign
        env:
          GPG_KEY: ${{ secrets.GPG_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: |
          tar xf relais-*-maven.tar.gz
          gpg --batch --import <<<"${GPG_KEY:?set this secret}"
          for file in io/relais/*/*/*.{pom,jar}; do
            gpg --batch --pinentry-mode loopback --passphrase-fd 0 --armor --detach-sign "$file" <<<"$GPG_PASSPHRASE"
          done
          zip -qr bundle.zip io
      - name: Upload
        env:
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_TOKEN }}
        run: |
          curl --fail-with-body --header "Authorization: Bearer ${CENTRAL_TOKEN:?set this secret}" --form bundle=@bundle.zip \
            'https://central.sonatype.com/api/v1/publisher/upload?publishingType=AUTOMATIC'
